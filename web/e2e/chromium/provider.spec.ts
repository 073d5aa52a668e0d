import { expectAccessible } from "../src/accessible.ts";
import { expect, test as base } from "../src/fixtures.ts";
import { OpenIDProvider } from "../src/openid-provider.ts";
import type { Person } from "../src/person.ts";
import { becomeOwner, signIn } from "../src/signing-in.ts";

const test = base.extend<{ provider: OpenIDProvider }>({
  provider: async ({}, use) => {
    const provider = await OpenIDProvider.start();
    await use(provider);
    await provider.stop();
  },
  serverOptions: async ({ provider }, use) => use({ flags: provider.flags }),
});

/** Signs in on the provider's login page. */
async function signInThere({ page }: Person, login: string): Promise<void> {
  await page.getByLabel("Who are you?").fill(login);
  await page.getByRole("button", { name: "Sign in" }).click();
}

test("a user signs in through an OIDC provider that starts late, and returns to where they were", async ({
  person,
  server,
  provider,
  room,
}) => {
  const mira = await person("Mira");
  mira.watch.allow(new RegExp(provider.url));
  await mira.open(room);
  await mira.get("open-sign-in").click();
  await expect(mira.get("provider-away")).toBeVisible();
  await expectAccessible(mira.page);
  provider.know(server.url);
  await mira.get("sign-in-provider").click();
  await signInThere(mira, "mira");
  await expect(mira.get("home")).toBeVisible();
  await expect(mira.page).toHaveURL(`${server.url}/r/${room}`);

  await mira.get("own-account").click();
  await mira.get("account-security").click();
  await expect(mira.get("identity")).toContainText("mira");
  await mira.get("remove-identity").click();
  await mira.get("confirm").click();
  await expect(mira.get("identity-problem")).not.toBeEmpty();
  await expectAccessible(mira.page);
});

const revalidating = test.extend({
  serverOptions: async ({ provider }, use) =>
    use({ flags: [...provider.flags, "--oidc-scope=profile,offline_access", "--oidc-revalidate=1s"] }),
});

revalidating("a user who is disabled at the provider is signed out", async ({ person, server, provider }) => {
  provider.know(server.url);
  const mira = await person("Mira");
  mira.watch.allow(new RegExp(provider.url));
  await mira.page.goto(server.url);
  await mira.get("open-sign-in").click();
  await mira.get("sign-in-provider").click();
  await signInThere(mira, "mira");
  await expect.poll(() => provider.refreshes).toBeGreaterThan(2);
  await expect(mira.get("own-account")).toBeVisible();
  provider.disabled.add("mira");
  await expect(mira.get("own-account")).toBeHidden();
});

test("a user links an existing account to the provider", async ({ person, server, provider }) => {
  provider.know(server.url);
  const [ada, phone] = [await person("Ada"), await person("Ada")];
  for (const { watch } of [ada, phone]) watch.allow(new RegExp(provider.url));
  await becomeOwner(ada, server);

  await test.step("the same username at the provider does not grant access to the account", async () => {
    await phone.page.goto(server.url);
    await phone.get("open-sign-in").click();
    await phone.get("sign-in-provider").click();
    await signInThere(phone, "ada");
    await expect(phone.get("provider-problem")).toContainText("username");
    await expect(phone.get("provider-another")).toBeVisible();
  });
  await signIn(phone, server);
  await phone.get("own-account").click();
  await phone.get("account-security").click();
  await phone.get("sign-in-provider").click(); // the provider still has their session
  await expect(phone.get("toast")).toContainText("Account connected");
  await phone.get("own-account").click();
  await phone.get("account-security").click();
  await expect(phone.get("identity")).toHaveCount(1);
});

import { expect, type Page } from "@playwright/test";
import type { Person } from "./person.ts";
import type { Server } from "./server.ts";

/** The password of all test accounts. */
export const PASSWORD = "two lamps and a kettle";

/** The setup link that a new server prints for creating its owner. */
export async function ownerLink(server: Pick<Server, "url" | "log">): Promise<string> {
  const found = () => /\/join#(\S+)/.exec(server.log)?.[1];
  await expect.poll(found, { message: "the server prints a setup link" }).toBeTruthy();
  return `${server.url}/join#${found()!}`;
}

/** Fills in and submits the registration form. */
export async function makeAccount(person: Person, name = person.name): Promise<void> {
  await person.get("new-name").fill(name);
  await person.get("new-password").fill(PASSWORD);
  await person.get("make-account").click();
}

/** Creates the server's owner and sets the registration policy. */
export async function becomeOwner(
  person: Person,
  server: Server,
  registration: "invite" | "open" = "invite",
): Promise<void> {
  await person.page.goto(await ownerLink(server));
  await expect(person.get("join-page")).toHaveAttribute("data-kind", "owner");
  await makeAccount(person);
  await person.get("server-name-field").fill("The Tea House");
  await person.get(`registration-${registration}`).check();
  await person.get("save-server").click();
  await expect(person.get("join-page")).toHaveCount(0);
  await expect(person.get("home")).toBeVisible();
}

export async function signIn(person: Person, server: Server): Promise<void> {
  await person.page.goto(server.url);
  await person.get("open-sign-in").click();
  await person.get("sign-in-login").fill(person.name.toLowerCase());
  await person.get("sign-in-password").fill(PASSWORD);
  await person.get("sign-in").click();
  await expect(person.get("home")).toBeVisible();
}

/** Adds a virtual WebAuthn authenticator that approves every request. */
export async function plugInPasskeys(page: Page): Promise<void> {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("WebAuthn.enable");
  const options = {
    protocol: "ctap2",
    transport: "internal",
    hasResidentKey: true,
    hasUserVerification: true,
    isUserVerified: true,
    automaticPresenceSimulation: true,
  } as const;
  await devtools.send("WebAuthn.addVirtualAuthenticator", { options });
}

import { expect, test } from "../../src/fixtures.ts";
import { expectToHearEachOther } from "../../src/hearing.ts";
import { Person } from "../../src/person.ts";

// A fresh server.
test.use({ serverOptions: {} });

test("a new user opens the printed URL in two tabs and hears their own audio", async ({ person, server }) => {
  const printed = /https?:\/\/\S+/.exec(server.log)![0];
  const ada = await person("Ada", { origin: printed });
  await ada.page.goto(printed);
  await ada.join();

  const second = new Person(await ada.page.context().newPage(), "Ada", ada.appearance, printed, ada.watch);
  await second.page.goto(printed);
  await expect(second.get("lobby-name"), "the name is remembered").toHaveValue("Ada");
  await second.join();
  await expectToHearEachOther(ada, second);
  await expect(ada.get("tile")).toHaveCount(2);
});

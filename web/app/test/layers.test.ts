import { expect, test } from "vitest";
import { sourcesWhere } from "./sources";

test("every menu, sheet, popover and dialog handles Back", () => {
  const opensLayer = /\.(showModal|showPopover)\(|<dialog|\spopover[=\s>]\S*"(auto|manual)"|role="(menu|dialog)"/u;
  const handlesBack = /closeOnBack\(|pageHistory\(\)\.open\(/u;
  expect(sourcesWhere((source) => opensLayer.test(source) && !handlesBack.test(source))).toEqual([
    // It has an address of its own.
    "account/JoinPage.svelte",
    // Toasts expire, and take no input.
    "ui/ToastList.svelte",
  ]);
});

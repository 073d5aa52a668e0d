/** What the locators of Playwright and of the view tests have in common. */
interface Control {
  click(): Promise<void>;
  getAttribute(name: string): Promise<string | null>;
  getByTestId(testId: string): Control;
}

/** A user of the app, in Chromium or in jsdom. */
export interface User {
  get(testId: string): Control;
}

import { expect, test } from "vitest";
import { TimeFormatter } from "../src/text/time-formatter";

const now = new Date(2026, 5, 3, 15, 0).getTime();

test("English", () => {
  const when = new TimeFormatter("en");
  expect(when.short(now - 5000, now)).toBe("now");
  expect(when.short(now - 5 * 60_000, now)).toBe("5 min. ago");
  expect(when.short(new Date(2026, 5, 3, 9, 5).getTime(), now)).toMatch(/9:05/);
  expect(when.day(now, now)).toBe("today");
  expect(when.until(now + 3_600_000, now)).toMatch(/^today 4:00/);
  expect(when.until(now + 86_400_000, now)).toMatch(/^tomorrow 3:00/);
  expect(when.until(now + 7 * 86_400_000, now)).toMatch(/^Wednesday, June 10 3:00/);
  expect(when.until(now + 365 * 86_400_000, now)).toBe("June 3, 2027");
  expect(when.end(now + 3_600_000, now)).toMatch(/^4:00\sPM$/);
  expect(when.end(now + 7 * 86_400_000, now)).toMatch(/^Jun 10, 3:00\sPM$/);
  expect(when.day(now - 86_400_000, now)).toBe("yesterday");
  expect(when.day(new Date(2026, 5, 1).getTime(), now)).toBe("Monday, June 1");
});

test("Chinese", () => {
  const when = new TimeFormatter("zh-CN");
  expect(when.day(now, now)).toBe("今天");
  expect(when.short(now - 5 * 60_000, now)).toBe("5分钟前");
});

test("lists have the time of today, the weekday of this week, then the date", () => {
  const when = new TimeFormatter("en-GB");
  const now = new Date(2026, 5, 10, 12).getTime();
  const day = 86_400_000;
  expect([now, now - 2 * day, now - 9 * day].map((time) => when.lately(time, now))).toEqual(["12:00", "Mon", "1 Jun"]);
});

test("Chinese calls a past moment “just now”", () => {
  expect(new TimeFormatter("zh-CN").ago(now - 5000, now)).toBe("刚刚");
});

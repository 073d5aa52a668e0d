/** Also with "Desktop site", where Chrome calls itself Linux. */
export function isAndroid(): boolean {
  const { userAgent = "" } = typeof navigator === "undefined" ? {} : navigator;
  if (userAgent.includes("Android")) return true;
  return /X11; Linux.*Chrome/u.test(userAgent) && matchMedia("(pointer: coarse) and (hover: none)").matches;
}

/** An iPad calls itself a Mac, which has no touch screen. */
export function isIOS(): boolean {
  if (typeof navigator === "undefined") return false;
  return /iPhone|iPad|Macintosh/u.test(navigator.userAgent) && navigator.maxTouchPoints > 1;
}

export function isPhoneOrTablet(): boolean {
  return isAndroid() || isIOS();
}

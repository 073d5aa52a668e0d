import type { ReportSubject, User } from "@hubbub/client";

export type BanScope = "room" | "server";

/** Account and persistent room dialogs, which open from many places. `account/GlobalDialogs.svelte` renders them. */
export type GlobalDialog =
  /** The user's profile, password, devices and data export. */
  | { readonly kind: "account" }
  /** `signUp` starts on the registration form. */
  | { readonly kind: "sign-in"; readonly signUp?: boolean }
  | { readonly kind: "new-room" }
  | { readonly kind: "room-settings"; readonly room: string }
  /** A shareable room link. */
  | { readonly kind: "invite"; readonly room: string; readonly anchor: HTMLElement }
  /** For moderators: accounts, invitations and the server name. */
  | { readonly kind: "people" }
  /** For owners: live rooms, the server's state and the audit log. */
  | { readonly kind: "admin" }
  /** A profile card anchored to a user's name. */
  | { readonly kind: "person"; readonly person: User; readonly anchor: HTMLElement }
  | { readonly kind: "timeout"; readonly person: User }
  /** `scope` is preselected if the user may ban from both the room and the server. */
  | { readonly kind: "ban"; readonly person: User; readonly room: string | undefined; readonly scope: BanScope }
  /** Reports a user, or with `subject.seq` their message, which is `text`. */
  | { readonly kind: "report"; readonly person: User; readonly subject: ReportSubject; readonly text: string }
  /** For moderators and hosts: the queue of reports. */
  | { readonly kind: "reports" }
  /** For moderators: the order and categories of rooms. */
  | { readonly kind: "organize" }
  | { readonly kind: "connection" };

/** `open` is the visible dialog. `offer` is set while a guest who left is offered an account, and declines that offer. */
export const globalDialogs = $state<{ open: GlobalDialog | null; offer: (() => void) | null }>({
  open: null,
  offer: null,
});

export const openAccount = (): void => void (globalDialogs.open = { kind: "account" });
export const openSignIn = (): void => void (globalDialogs.open = { kind: "sign-in" });
export const openSignUp = (): void => void (globalDialogs.open = { kind: "sign-in", signUp: true });
export const openNewRoom = (): void => void (globalDialogs.open = { kind: "new-room" });
export const openRoomSettings = (room: string): void => void (globalDialogs.open = { kind: "room-settings", room });
export const openInvite = (room: string, anchor: HTMLElement): void =>
  void (globalDialogs.open = { kind: "invite", room, anchor });
export const openPeople = (): void => void (globalDialogs.open = { kind: "people" });
export const openAdmin = (): void => void (globalDialogs.open = { kind: "admin" });
export const openPerson = (person: User, anchor: HTMLElement): void =>
  void (globalDialogs.open = { kind: "person", person, anchor });
export const openTimeout = (person: User): void => void (globalDialogs.open = { kind: "timeout", person });
export const openBan = (person: User, room: string | undefined, scope: BanScope): void =>
  void (globalDialogs.open = { kind: "ban", person, room, scope });
export const openReport = (person: User, subject: ReportSubject, text = ""): void =>
  void (globalDialogs.open = { kind: "report", person, subject, text });
export const openReports = (): void => void (globalDialogs.open = { kind: "reports" });
export const openOrganize = (): void => void (globalDialogs.open = { kind: "organize" });
export const openConnectionTest = (): void => void (globalDialogs.open = { kind: "connection" });
/**
 * Returns a function that closes the current dialog but not a later one. A popover's light-dismiss event fires after
 * the click may have opened another dialog (HTML, "queue a popover toggle event task").
 */
export function currentDialogCloser(): () => void {
  const own = globalDialogs.open;
  return () => {
    if (globalDialogs.open === own) globalDialogs.open = null;
  };
}
export const closeGlobalDialog = (): void => void (globalDialogs.open = null);

/** Signing in by the account that one has elsewhere. */
export const provider = {
  go: (name: string) => `Continue with ${name}`,
  again: (name: string) => `Sign in with ${name} again`,
  or: "or",
  away: (name: string) => `${name} is unavailable right now. You can still try.`,
  stale: "Sign in again to change this. You’ll then have ten minutes.",
  another: "Not you? Create a new account",
  /** What came of it. */
  came: {
    done: "You’re signed in.",
    added: "Account connected. You can now sign in with it.",
    declined: "Sign-in was cancelled.",
    expired: "Sign-in timed out or cookies are blocked. Allow cookies for this site and try again in this browser.",
    away: "Can’t reach the sign-in provider. Try again in a moment.",
    unavailable: "Sign-in is unavailable right now. Try again in a moment.",
    failed: "Sign-in failed. Ask the server admin to check the server log.",
    uninvited: "You need an invite to create an account.",
    outsider: "That account doesn’t have access to this server. Contact the server admin.",
    namesake:
      "Your username is already taken here. If that’s you, sign in with your password, then connect the accounts under My account → Security.",
    taken: "That account is already connected to another user.",
    waiting: "A moderator needs to approve your account. Try again later.",
    disabled: "This account has been disabled. Contact the server admin.",
  },
  own: {
    title: "Connected accounts",
    hint: "Use these to sign in without a password.",
    add: (name: string) => `Connect ${name}`,
    lastWay: "This is your only way to sign in. Set a password first.",
    choosePassword: "Set a password",
    passwordless: "You don’t have a password yet. Set one to sign in without a connected account.",
  },
};

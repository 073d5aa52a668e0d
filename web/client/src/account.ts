import { HubbubError } from "./core/errors.js";
import type { Http } from "./connection/http.js";
import type {
  Account,
  Device,
  Home,
  Identity,
  Invited,
  Link,
  OwnAccount,
  Passkey,
  PublicProfile,
} from "./core/protocol.js";
import { createPasskey, usePasskey } from "./passkey.js";
import type { Params, RequestFn, ServerNotification } from "./connection/rpc-types.js";

export interface AccountsParts {
  http: Http;
  request: RequestFn;
  /** Returns the resume token if the user is a guest. */
  guest: () => string | undefined;
  /** Continues the session as the token's user. */
  signedIn: (token: string) => Promise<void>;
  /** Leaves the room and disconnects. */
  leave: () => void;
  /** Makes the next connection a guest connection. */
  /** The user asks for this name, which an encrypted room then accepts from the server. */
  renaming?: (name: string) => void;
  /** Likewise for the name of an account that the user signs in to. Undefined withdraws it. */
  adopting?: (name: string | undefined) => void;
  signedOut: () => void;
  /** The server settings or the signed-in account changed after `connect`. */
  changed: (home: Partial<Home>) => void;
}

export interface SignUp {
  /** 2 to 32 letters, digits, `-`, `_` and `.`. */
  login: string;
  /** 8 to 256 characters. */
  password: string;
  /** Display name. */
  name: string;
  /** Invitation secret, taken from the URL fragment. */
  link?: string;
}

/** Options for signing in through the server's OpenID Connect provider. */
export interface ByProvider {
  /** Path in the web app to redirect to afterwards. */
  to?: string;
  /** Invitation secret, if registration requires one. */
  link?: string;
  /** Link the provider identity to the signed-in account. */
  add?: boolean;
  /** Create an account even if one with the same login exists. */
  another?: boolean;
}

export interface Profile {
  name?: string;
  about?: string;
  /** 0 to 359. */
  hue?: number;
  login?: string;
  password?: string;
  /** Current password, if the account has one. Required to change `login` or `password`. */
  current?: string;
  /** The IDs of the invitations and links that outlast the new password. See `LastingRooms.affectedGrants`. */
  keepGrants?: readonly string[];
}

export interface NewLink {
  kind: "invite" | "reset";
  /** ID of the account to reset. */
  user?: string;
  rooms?: readonly string[];
  /** Stores an invitation's secret, so that `links` gives its creator the `link` again. */
  copyable?: boolean;
  /** Maximum number of uses. Unlimited by default. */
  uses?: number;
  /** Lifetime in milliseconds. */
  ttl?: number;
}

export type ServerSettings = Partial<
  Pick<Home, "name" | "registration" | "roomCreation" | "transcription" | "retentionDays" | "limitNewcomers">
>;

interface SignedIn {
  readonly token: string;
  readonly account: Account;
}

const read = { repeat: true };
/** Not idempotent: a retry would apply twice or fail. */
const once = { repeat: false };

/**
 * Manages the user's own account and, for moderators and owners, other accounts. Signing in does not require a
 * connection. An existing session continues as the account, keeping its room and audio. All methods reject with a
 * `HubbubError`.
 */
export class Accounts {
  readonly #parts: AccountsParts;

  /** @internal Use `Client.accounts`. */
  constructor(parts: AccountsParts) {
    this.#parts = parts;
  }

  /** @internal Returns whether the notification was for this part. */
  receive(...[method, params]: ServerNotification): boolean {
    if (method === "server_changed") this.#parts.changed(params);
    else if (method === "account_changed") this.#parts.changed({ account: params.account });
    else return false;
    return true;
  }

  /** Returns the server info, or null if the server has no accounts. */
  async home(): Promise<Home | null> {
    try {
      return await this.#parts.http.send("GET", "/v1/home");
    } catch (error) {
      if (error instanceof HubbubError && error.code === 404) return null;
      throw error;
    }
  }

  /** Describes an invitation or reset link. Rejects with `not_found` if it has expired or is used up. */
  invited(link: string): Promise<Invited> {
    return this.#post("link", { link });
  }

  /**
   * Creates an account and signs in. A connected guest is upgraded to the account and keeps their ID, conversations and
   * rooms. If registration needs a moderator's approval, the account's `state` is `waiting` and the user is not signed
   * in.
   */
  async signUp(account: SignUp): Promise<Account> {
    const resume = this.#parts.guest();
    this.#parts.adopting?.(account.name); // the server renames a guest's participant before it responds
    const response = await this.#post<Partial<SignedIn> & Pick<SignedIn, "account">>("sign_up", {
      ...account,
      ...(resume !== undefined && { resume }),
    }).catch((error: unknown) => {
      this.#parts.adopting?.(undefined);
      throw error;
    });
    if (response.token === undefined) this.#parts.adopting?.(undefined);
    if (response.token !== undefined) await this.#parts.signedIn(response.token);
    return response.account;
  }

  /** Rejects with `unauthorized` if the login or password is wrong. */
  async signIn(login: string, password: string): Promise<Account> {
    return this.#completeSignIn(await this.#post("sign_in", { login, password }));
  }

  /** Prompts for a passkey. May also reject with a `PasskeyError`. */
  async signInWithPasskey(): Promise<Account> {
    const { options } = await this.#post<{ options: unknown }>("passkey", {});
    return this.#completeSignIn(await this.#post("passkey", { credential: await usePasskey(options) }));
  }

  /**
   * Returns the authorization URL of the server's OpenID Connect provider (`Home.provider`). Navigate to it from the
   * server's own web app. The browser is redirected back signed in, with the outcome in the query, such as
   * `?sign-in=done`. A connected guest is upgraded to the new account.
   */
  async providerAddress(by: ByProvider = {}): Promise<string> {
    const resume = this.#parts.guest();
    return (await this.#post<{ address: string }>("provider", { ...by, ...(resume !== undefined && { resume }) }))
      .address;
  }

  /**
   * Sets a new password using a reset link from an owner, and signs out all other devices. Of the `grants` that
   * `invited` lists, those in `keepGrants` keep working.
   */
  async reset(link: string, password: string, keepGrants: readonly string[] = []): Promise<Account> {
    return this.#completeSignIn(
      await this.#post("reset", { link, password, ...(keepGrants.length > 0 && { keepGrants }) }),
    );
  }

  /** Disconnects like `Client.close`, then signs this device out. The client can be reused as a guest. */
  async signOut(): Promise<void> {
    this.#parts.leave();
    await this.#post("sign_out", {});
    this.#parts.adopting?.(undefined);
    this.#parts.signedOut();
  }

  /**
   * Exports the account's data as JSON. The ZIP that includes its files can be large, so link to
   * `/v1/account/export?files=true` for that.
   */
  download(): Promise<Blob> {
    return this.#parts.http.download("/v1/account/export");
  }

  /**
   * Sets the avatar to a PNG, JPEG, GIF or WebP of up to 2 MiB, or removes it with null. Resolves to its path on the
   * server.
   */
  async setPicture(picture: Blob | null): Promise<string | undefined> {
    const { http } = this.#parts;
    const path = "/v1/account/picture";
    const response = await http.send<{ picture?: string }>(picture ? "PUT" : "DELETE", path, picture ?? undefined);
    await this.own().catch(() => undefined); // nothing to refresh while disconnected
    return response.picture;
  }

  /** Returns the signed-in account with its devices and passkeys. */
  async own(): Promise<OwnAccount> {
    const own = await this.#parts.request("account", {}, read);
    this.#parts.changed({ account: own.account });
    return own;
  }

  async change(profile: Profile): Promise<Account> {
    if (profile.name !== undefined) this.#parts.renaming?.(profile.name);
    const { account } = await this.#parts.request("change_account", profile, once);
    this.#parts.changed({ account });
    return account;
  }

  /** Registers a new passkey. May also reject with a `PasskeyError`. */
  async addPasskey(label: string): Promise<readonly Passkey[]> {
    const { options } = await this.#parts.request("add_passkey", {}, once);
    const credential = await createPasskey(options);
    return (await this.#parts.request("add_passkey", { credential, label }, once)).passkeys ?? [];
  }

  async removePasskey(passkey: string): Promise<readonly Passkey[]> {
    return (await this.#parts.request("remove_passkey", { passkey }, once)).passkeys;
  }

  /** Rejects with `conflict` if it is the account's only sign-in method. */
  async removeIdentity(identity: string): Promise<readonly Identity[]> {
    return (await this.#parts.request("remove_identity", { identity }, once)).identities;
  }

  async signOutDevice(device: string): Promise<readonly Device[]> {
    return (await this.#parts.request("sign_out_device", { device }, once)).devices;
  }

  /** Deletes the account and its data. `current` is its password, or empty if it has none. */
  async remove(current: string): Promise<void> {
    await this.#parts.request("delete_account", { current }, once);
    this.#parts.leave();
    this.#parts.adopting?.(undefined);
    this.#parts.signedOut();
  }

  /** Looks up at most 100 users by ID. Unknown IDs are omitted. */
  async people(users: readonly string[]): Promise<readonly PublicProfile[]> {
    return (await this.#parts.request("people", { users }, read)).people;
  }

  /** Searches accounts by name or login prefix. Returns at most 100. */
  async find(search: string): Promise<readonly PublicProfile[]> {
    return (await this.#parts.request("people", { search }, read)).people;
  }

  /** Lists accounts, 100 per page and by default by login. This and the following methods require a moderator. */
  async list(which: Params<"accounts"> = {}): Promise<readonly Account[]> {
    return (await this.#parts.request("accounts", which, read)).accounts;
  }

  /** Lists up to 100 accounts that wait for approval, and which of them may be evading a ban. */
  waiting(): Promise<{ readonly accounts: readonly Account[]; readonly suspected?: readonly string[] }> {
    return this.#parts.request("accounts", { state: "waiting" }, read);
  }

  /** Only owners can assign roles. Disabling signs out all devices. `resetProfile` resets name, bio and avatar. */
  async changePerson(
    user: string,
    change: Partial<Pick<Account, "role" | "state">> & {
      readonly address?: boolean;
      readonly resetProfile?: boolean;
      readonly reason?: string;
    },
  ): Promise<Account> {
    // `change` admits the state `waiting`, which the server rejects.
    return (await this.#parts.request("change_person", { user, ...change } as Params<"change_person">, read)).account;
  }

  /** Only owners can create reset links, which are single-use and valid for a day. */
  async makeLink(link: NewLink): Promise<{ address: string; expires?: number }> {
    const created = await this.#parts.request("make_link", link, once);
    return { address: created.link, ...(created.expires !== undefined && { expires: created.expires }) };
  }

  async links(): Promise<readonly Link[]> {
    return (await this.#parts.request("links", {}, read)).links;
  }

  async removeLink(link: string): Promise<readonly Link[]> {
    return (await this.#parts.request("remove_link", { link }, once)).links;
  }

  /** Changes the server's settings. Owners only. */
  async changeServer(change: ServerSettings): Promise<Home> {
    // Null only on a server without accounts, which rejects this method.
    const home = (await this.#parts.request("change_server", change, read)).home!;
    this.#parts.changed(home);
    return home;
  }

  /**
   * Pauses or resumes newcomers: new accounts need approval, and guests and recent accounts cannot post. `home.pausedAfter`
   * follows. Moderators and owners only.
   */
  async pauseNewcomers(paused: boolean): Promise<void> {
    await this.#parts.request("pause_newcomers", { paused }, read);
  }

  #post<T>(path: string, body: object): Promise<T> {
    return this.#parts.http.send<T>("POST", `/v1/account/${path}`, body);
  }

  async #completeSignIn({ token, account }: SignedIn): Promise<Account> {
    this.#parts.adopting?.(account.name);
    await this.#parts.signedIn(token);
    return account;
  }
}

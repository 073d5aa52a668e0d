/** How the client connected. */
export interface Credentials {
  readonly name: string | undefined;
  readonly token: string | undefined;
  readonly signedIn: boolean;
}

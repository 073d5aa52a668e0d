/** Types for the parts that the tests use. The package ships none. */
declare module "oidc-provider" {
  import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";

  interface Account {
    accountId: string;
    claims: () => { sub: string } & Record<string, unknown>;
  }

  interface Grant {
    addOIDCScope(scope: string): void;
    save(): Promise<string>;
  }

  interface Context {
    oidc: {
      provider: { Grant: new (of: { clientId: string; accountId: string }) => Grant };
      client: { clientId: string };
      session: { accountId: string };
    };
  }

  interface Configuration {
    clients: readonly Record<string, unknown>[];
    claims: Record<string, readonly string[]>;
    findAccount: (context: Context, sub: string) => Account | undefined;
    rotateRefreshToken: boolean;
    features: { devInteractions: { enabled: boolean } };
    interactions: { url: (context: Context, interaction: { uid: string }) => string };
    loadExistingGrant: (context: Context) => Promise<Grant>;
    cookies: { keys: readonly string[] };
  }

  export default class Provider {
    constructor(issuer: string, configuration: Configuration);
    on(event: "refresh_token.consumed", listener: () => void): void;
    callback(): RequestListener;
    interactionFinished(
      request: IncomingMessage,
      response: ServerResponse,
      result: { login: { accountId: string }; consent: Record<string, never> },
    ): Promise<void>;
  }
}

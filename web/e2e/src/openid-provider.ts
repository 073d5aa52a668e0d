import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import Provider from "oidc-provider";

/** Login form. The package's default page loads fonts from other hosts. */
const form =
  "<title>Teapot</title><form method=post><label>Who are you? <input name=login></label><button>Sign in</button></form>";

/** A certified OpenID Connect provider for tests. It accepts any login name. */
export class OpenIDProvider {
  /** The only registered client. */
  readonly client = { id: "hubbub", secret: "between us" };
  /** Users whom the provider has disabled. It sends no logout token for them. */
  readonly disabled = new Set<string>();
  /** How many refresh tokens were used successfully. Each one is rotated. */
  refreshes = 0;
  #serve: RequestListener = (_, response) => void response.writeHead(503).end();
  readonly #server: Server = createServer((request, response) => this.#serve(request, response));

  private constructor() {}

  /** The provider is unavailable until `know` is called. */
  static async start(): Promise<OpenIDProvider> {
    const provider = new OpenIDProvider();
    await new Promise<void>((resolve) => provider.#server.listen(0, "localhost", resolve));
    return provider;
  }

  get url(): string {
    return `http://localhost:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Server flags that enable sign-in through this provider. */
  get flags(): string[] {
    return [
      `--oidc-issuer=${this.url}`,
      `--oidc-client-id=${this.client.id}`,
      `--oidc-client-secret=${this.client.secret}`,
      "--oidc-name=Teapot",
      "--oidc-sign-up",
    ];
  }

  /** Registers the app's URL and enables sign-in. */
  know(page: string): void {
    const provider = new Provider(this.url, {
      clients: [
        {
          client_id: this.client.id,
          client_secret: this.client.secret,
          redirect_uris: [`${page}/v1/account/provider`],
          grant_types: ["authorization_code", "refresh_token"],
        },
      ],
      claims: { openid: ["sub"], profile: ["name", "preferred_username"] },
      findAccount: (_, sub) =>
        this.disabled.has(sub)
          ? undefined
          : { accountId: sub, claims: () => ({ sub, preferred_username: sub, name: `${sub} of the Teapot` }) },
      rotateRefreshToken: true,
      features: { devInteractions: { enabled: false } },
      interactions: { url: (_, { uid }) => `/interaction/${uid}` },
      // Skip the consent screen.
      loadExistingGrant: async ({ oidc }) => {
        const grant = new oidc.provider.Grant({ clientId: oidc.client.clientId, accountId: oidc.session.accountId });
        grant.addOIDCScope("openid profile offline_access");
        await grant.save();
        return grant;
      },
      cookies: { keys: ["of a test"] },
    });
    provider.on("refresh_token.consumed", () => this.refreshes++);
    const serve = provider.callback();
    this.#serve = (request, response) => {
      if (!request.url!.startsWith("/interaction/")) return void serve(request, response);
      if (request.method === "GET") return void response.setHeader("Content-Type", "text/html").end(form);
      void text(request).then((body) =>
        provider.interactionFinished(request, response, {
          login: { accountId: new URLSearchParams(body).get("login")! },
          consent: {},
        }),
      );
    };
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

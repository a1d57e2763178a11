// node provider.mjs PORT REDIRECT_URI CLIENT_AUTHENTICATION CLAIMS_FILE
// Logs in the person of CLAIMS_FILE without asking. Each start has a new signing key. The claims are only in UserInfo, which is the default.
import { generateKeyPairSync } from "node:crypto";
import { readFileSync } from "node:fs";
import Provider from "oidc-provider";

const [port, redirect, method, claims] = process.argv.slice(2);
const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients: [{ client_id: "console", client_secret: "s3cret", redirect_uris: [redirect], token_endpoint_auth_method: method }],
  clientAuthMethods: [method],
  claims: { email: ["email", "email_verified"], profile: ["upn", "groups", "realm_access"] },
  jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
  features: { devInteractions: { enabled: false } },
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...JSON.parse(readFileSync(claims)) }) }),
  renderError: (context, error) => (context.body = JSON.stringify(error)),
});

provider.use(async (context, next) => {
  if (!context.path.startsWith("/interaction/")) return next();
  const grant = new provider.Grant({ accountId: "17", clientId: "console" });
  grant.addOIDCScope("openid email profile");
  const result = { login: { accountId: "17" }, consent: { grantId: await grant.save() } };
  context.type = "html";
  context.body = `<meta http-equiv="refresh" content="0; url=${await provider.interactionResult(context.req, context.res, result)}">`;
});
provider.listen(port, "127.0.0.1", () => console.log("ready"));

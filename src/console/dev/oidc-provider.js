// An OpenID Connect provider on loopback, for the browser tests: node dev/oidc-provider.js REDIRECT-URI CLIENT-SECRET
// It prints its issuer. The client is "holdfast", and any login works. POST /control changes `state`.
import { Buffer } from 'node:buffer';
import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import process from 'node:process';
import { json, text } from 'node:stream/consumers';
import { URLSearchParams } from 'node:url';
import Provider from 'oidc-provider';

const [redirectUri, clientSecret] = process.argv.slice(2);
const state = {
  accounts: {}, // Claims by subject.
  claims: {}, // Overrides in the ID token.
  metadata: {}, // Overrides in the discovery document.
  signature: 'current', // Or 'retired' or 'none'.
  groupsInIdToken: true,
  down: false,
};

const newKey = () => ({ kid: randomUUID(), key: generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey });
const keys = { current: newKey(), retired: newKey() };

function reissue(token) {
  const encode = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');
  const claims = { ...JSON.parse(Buffer.from(token.split('.')[1], 'base64url')), ...state.claims };
  if (state.signature === 'none') return `${encode({ alg: 'none' })}.${encode(claims)}.`;
  const { kid, key } = keys[state.signature];
  const content = `${encode({ alg: 'RS256', kid })}.${encode(claims)}`;
  return `${content}.${sign('sha256', Buffer.from(content), key).toString('base64url')}`;
}

function createProvider() {
  const created = new Provider(issuer, {
    clients: [
      {
        client_id: 'holdfast',
        client_secret: clientSecret,
        redirect_uris: [redirectUri],
        token_endpoint_auth_method: 'client_secret_post',
      },
    ],
    jwks: { keys: [{ ...keys.current.key.export({ format: 'jwk' }), kid: keys.current.kid }] },
    cookies: { keys: [randomUUID()] },
    pkce: { required: () => true },
    claims: { openid: ['sub'], profile: ['preferred_username', 'groups'] },
    conformIdTokenClaims: !state.groupsInIdToken,
    features: { devInteractions: { enabled: false } }, // Their pages load fonts from the internet.
    renderError: (context, error) => (context.body = error),
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...state.accounts[sub] }) }),
  });
  created.use(async (context, next) => {
    await next();
    if (context.body?.token_endpoint) Object.assign(context.body, state.metadata);
    const isFaulty = state.signature !== 'current' || Object.keys(state.claims).length > 0;
    if (isFaulty && context.body?.id_token) context.body.id_token = reissue(context.body.id_token);
  });
  return created;
}

async function control(request, response) {
  const { rotate, ...changes } = await json(request);
  Object.assign(state, changes);
  if (rotate) Object.assign(keys, { retired: keys.current, current: newKey() });
  if (rotate || 'groupsInIdToken' in changes) provider = createProvider();
  response.end();
}

async function logIn(request, response) {
  if (request.method === 'GET') {
    response.setHeader('Content-Type', 'text/html');
    return response.end('<!doctype html><form method="post"><input name="login"><button>Log in</button></form>');
  }
  const accountId = new URLSearchParams(await text(request)).get('login');
  const grant = new provider.Grant({ accountId, clientId: 'holdfast' });
  grant.addOIDCScope('openid profile');
  await provider.interactionFinished(request, response, {
    login: { accountId },
    consent: { grantId: await grant.save() },
  });
}

// Another address than the console's, so that the browser treats the return as cross-site.
const server = createServer((request, response) => {
  if (request.url === '/control') return control(request, response);
  if (state.down) return request.socket.destroy();
  if (request.url.startsWith('/interaction/')) return logIn(request, response);
  return provider.callback()(request, response);
}).listen(0, '127.0.0.2');
await once(server, 'listening');
const issuer = `http://127.0.0.2:${server.address().port}`;
let provider = createProvider();
process.stdout.write(`${issuer}\n`);

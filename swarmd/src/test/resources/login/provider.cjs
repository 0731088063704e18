// An OpenID Connect provider on the library oidc-provider: node provider.cjs LIBRARY_DIRECTORY PORT
// Its login page admits alice without a form. DELETE /accounts/alice removes her, and PUT adds her again.
const {createServer} = require('node:http');
const {createRequire} = require('node:module');

const [directory, port] = process.argv.slice(2);
const {Provider} = createRequire(`${directory}/`)('oidc-provider');
const accounts = new Set(['alice']);
const DEVICE = 'urn:ietf:params:oauth:grant-type:device_code';
const client = {token_endpoint_auth_method: 'none', application_type: 'native'};
// The library's own pages load fonts from the Internet.
const page = (context, form) => {
  context.body = `<!doctype html><title>Login</title>${form ?? 'Done'}`;
};

const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients: [
    {...client, client_id: 'swarm', grant_types: ['authorization_code', 'refresh_token', DEVICE],
      redirect_uris: ['http://127.0.0.1/callback', 'http://127.0.0.1/']},
    {...client, client_id: 'device-only', grant_types: [DEVICE], response_types: [], redirect_uris: []},
  ],
  claims: {email: ['email', 'email_verified'], groups: ['groups']},
  features: {
    devInteractions: {enabled: false},
    deviceFlow: {enabled: true, userCodeInputSource: page, userCodeConfirmSource: page, successSource: page},
  },
  // By default it wants the scope offline_access together with prompt=consent.
  issueRefreshToken: (_, asking) => asking.grantTypeAllowed('refresh_token'),
  ttl: {IdToken: 6},
  findAccount: (_, name) => accounts.has(name)
    ? {accountId: name, claims: () => ({sub: name, email: `${name}@example.org`, email_verified: true, groups: ['/shop/admins']})}
    : undefined,
});

async function admit(request, response) {
  const {params} = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({accountId: 'alice', clientId: params.client_id});
  grant.addOIDCScope(params.scope);
  await provider.interactionFinished(request, response, {login: {accountId: 'alice'}, consent: {grantId: await grant.save()}});
}

const serveProtocol = provider.callback();
createServer((request, response) => {
  if (request.url === '/accounts/alice') {
    accounts[request.method === 'DELETE' ? 'delete' : 'add']('alice');
    response.end();
  } else if (request.url.startsWith('/interaction/')) {
    admit(request, response);
  } else {
    serveProtocol(request, response);
  }
}).listen(Number(port), '127.0.0.1');

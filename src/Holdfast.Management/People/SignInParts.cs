using Holdfast.Contracts.Settings;
using Holdfast.Management.Alerts;
using Holdfast.Management.Api;
using Holdfast.Management.Link;
using Holdfast.Management.People.Sso;
using Holdfast.Management.Recoveries;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.People;

/// <summary>Assembles the parts for users, tokens, second factors and single sign-on.</summary>
internal sealed class SignInParts : IDisposable
{
    private readonly SsoProvider _provider = new();
    private readonly SignInAlerts _alerts;
    private readonly SignInWatch _watch;

    public SignInParts(
        AgentLink agent,
        Documents documents,
        Func<ManagementSettings> settings,
        string cluster,
        TimeProvider time,
        ILoggerFactory loggers
    )
    {
        var (store, sessions) = (new PeopleStore(documents), new SessionStore(documents, settings, time));
        var (throttle, usage, format) = (new SignInThrottle(time), new TokenUsage(documents), new FormatGuard(agent));
        var secrets = new SignInSecrets(agent, loggers.CreateLogger<SignInSecrets>());
        _alerts = new SignInAlerts(time);
        _watch = new SignInWatch(store, usage, _provider, format, time, loggers.CreateLogger<SignInWatch>());
        People = new PeopleDesk(store, sessions, throttle, secrets, settings, format);
        Tokens = new TokenService(agent, store, usage, settings, format, time);
        Audit = new AuditClient(agent, loggers.CreateLogger<AuditClient>());

        var enrollments = new Enrollments(cluster, time);
        var local = new LocalSignIn(store, sessions, throttle, secrets, enrollments, _alerts, format, time);
        var factors = new SecondFactors(store, sessions, throttle, secrets, _alerts, format);
        var flow = new OidcFlow(_provider, loggers);
        var sso = new SsoSignIn(store, sessions, secrets, flow, Audit, time, loggers.CreateLogger<SsoSignIn>());
        var administration = new SsoAdministration(store, sessions, secrets, _provider, format);
        Operations =
        [
            .. new PeopleOperations(People, Tokens, store, local, factors, Audit).All(),
            .. new SsoOperations(store, sso, administration).All(),
        ];
    }

    public PeopleDesk People { get; }

    public TokenService Tokens { get; }

    public AuditClient Audit { get; }

    public IReadOnlyList<Operation> Operations { get; }

    public Task RunAsync(AlertService alerts, CancellationToken cancellationToken) =>
        _alerts.RunAsync(alerts, cancellationToken);

    public IEnumerable<Feed.Rule> Rules(AlertService alerts) => _watch.Rules(alerts);

    public void Dispose() => _provider.Dispose();
}

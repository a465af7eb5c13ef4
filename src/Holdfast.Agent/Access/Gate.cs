using System.Collections.Immutable;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Trust;
using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Hosting;
using Holdfast.Linux.Accounts;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Access;

/// <summary>
/// Stands before every request: who it is by what the transport proves, whether they may, and what they did. Nodes and root on a node may do
/// everything; anybody else what was granted.
/// </summary>
/// <param name="managementProxy">Forwards a request to the management service, by its route value <c>path</c>.</param>
internal sealed class Gate(
    Func<LocalNode?> self, Func<RequestDelegate?> managementProxy, Func<RefusalLog?> refusals, EventJournal journal,
    TimeProvider time)
{
    private const string Joining = "/v1/peer/join";
    private const string Authority = "/v1/peer/authority";
    private const string Standing = "/v1/peer/standing";
    private const string RecoveryState = "/v1/peer/recovery";
    private const string BetweenNodes = "/v1/peer";

    /// <summary>Lets a request of the local socket pass, or refuses it.</summary>
    public Task LocalAsync(HttpContext http, RequestDelegate next)
    {
        Caller caller;
        try
        {
            caller = OnSocket(http, http.Features.Get<IConnectionSocketFeature>()!.Socket);
        }
        catch (ObjectDisposedException)
        {
            http.Abort(); // The client has already closed the connection.
            return Task.CompletedTask;
        }

        return PassAsync(http, next, caller);
    }

    /// <summary>Lets a request of the network pass, or refuses it.</summary>
    public async Task RemoteAsync(HttpContext http, RequestDelegate next)
    {
        var path = http.Request.Path;
        var certificate = http.Connection.ClientCertificate;
        // A node that was away too long asks for its standing with a certificate that counts no more.
        if (path.StartsWithSegments(Joining) || path.StartsWithSegments(Authority)
            || (certificate is not null && (path == Standing || path == RecoveryState)))
        {
            await next(http);
        }
        else if (NodeOf(View, certificate) is { } node)
        {
            await PassAsync(http, next, new Caller($"node {node}", Address(http), AccessLevel.Admin, []));
        }
        else if (certificate is not null && !path.StartsWithSegments(BetweenNodes) && View is { } view && GrantOf(view, certificate, time.GetUtcNow()) is { } grant)
        {
            await PassAsync(http, next, new Caller($"certificate {grant.Label ?? grant.Subject}", Address(http), grant.Level, [grant.Subject]));
        }
        else
        {
            await NodeApi.ProblemAsync(http, new HoldfastException(ErrorKind.Forbidden, "node.not-trusted", "This request requires a node certificate or a client certificate with an access grant.", "Join this machine to the cluster, use a node's local socket, or issue a certificate with 'holdfast access certificate'."));
        }
    }

    /// <summary>Whether the handshake of a certificate that is not of our authority goes on: only when access was granted to exactly it.</summary>
    public bool IsKnown(X509Certificate shown)
    {
        using var certificate = new X509Certificate2(shown);
        return View is { } view && GrantOf(view, certificate, time.GetUtcNow()) is not null;
    }

    /// <summary>A node is who its record says: the name in the certificate, with exactly that certificate, or the one that it is replacing now.</summary>
    public static NodeName? NodeOf(ClusterView? view, X509Certificate2? certificate)
    {
        if (view is null || certificate is null || certificate.GetNameInfo(X509NameType.SimpleName, false) is not { } name || !EntityName.IsValid(name)) return null;
        if (!view.Nodes.TryGetValue(new NodeName(name), out var node) || node.Value.Intent == NodeIntent.Evicted) return null;
        return node.Value.IsCertificate(certificate.GetCertHashString(HashAlgorithmName.SHA256)) ? node.Value.Name : null;
    }

    private ClusterView? View => self()?.Feed.Current?.View;

    /// <summary>A person's certificate is pinned, so its issuer does not matter; its term does.</summary>
    private static AccessGrant? GrantOf(ClusterView view, X509Certificate2 certificate, DateTimeOffset now) =>
        certificate.NotBefore <= now && now <= certificate.NotAfter ? view.Access.Find("certificate:" + certificate.GetCertHashString(HashAlgorithmName.SHA256)) : null;

    private static string Address(HttpContext http) => http.Connection.RemoteIpAddress?.ToString() ?? "unknown";

    private Caller OnSocket(HttpContext http, Socket socket)
    {
        var peer = PeerCredentials.Of(socket);
        var name = Account.NameOfUser(peer.UserId) ?? $"{peer.UserId}";
        var from = $"socket of {(self() is { } local ? $"node {local.Name}" : "this machine")}, process {peer.ProcessId}";
        if (peer.UserId == 0 || peer.UserId == PeerCredentials.Own) return OnBehalf(http) ?? new Caller($"user {name}", from, AccessLevel.Admin, []);
        ImmutableArray<string> subjects = [$"user:{name}", .. peer.Groups.Distinct().Select(Account.NameOfGroup).OfType<string>().Select(group => $"group:{group}")];
        return new Caller($"user {name}", from, View?.Access.LevelOf(subjects) ?? AccessLevel.None, subjects);
    }

    /// <summary>
    /// Whom the management service asks for: it has proven who they are and what they may. Only root's and the agent's own processes are believed,
    /// who may do everything themselves.
    /// </summary>
    private static Caller? OnBehalf(HttpContext http)
    {
        if (http.Request.Headers[CallerText.Header] is not [{ } text]) return null;
        // What cannot be read may do nothing: to take it for root would be the worst answer.
        return Caller.Parse(text) ?? new Caller("an unknown user", "the management service", AccessLevel.None, []);
    }

    private async Task PassAsync(HttpContext http, RequestDelegate next, Caller caller)
    {
        var contract = http.GetEndpoint()?.Metadata.GetMetadata<Contract>();
        var needed = AccessRules.Needed(http.Request, contract);
        if (caller.Level < needed)
        {
            var has = caller.Level == AccessLevel.None ? "has no access" : $"has {Word(caller.Level)} access";
            var subject = caller.Subjects is [var first, ..] ? first : "SUBJECT";
            var what = $"{http.Request.Method} {http.Request.Path}";
            if (refusals()?.Add(new(caller.Who, caller.From, what, "refused (access.denied)")) != false)
                journal.Add("access.denied",
                    $"{caller.Who} from {caller.From} was denied {what}: it requires {Word(needed)} access.");
            await NodeApi.ProblemAsync(http, new HoldfastException(ErrorKind.Forbidden, "access.denied", $"This requires {Word(needed)} access, but {caller.Who} {has}.", $"Root on a node can grant it: holdfast access grant {subject} {Word(needed)}"));
            return;
        }

        http.Features.Set(caller);
        if (contract is not null && await TryForwardForApprovalAsync(http, contract, caller)) return;
        RequestDelegate serve = contract is null ? next : context => MaskingStream.ServeAsync(context, caller.Level, next);
        if (!AccessRules.IsAudited(http.Request, contract)) await serve(http);
        else await new AuditTrail(self, journal, time).FollowAsync(http, serve, caller, contract);
    }

    /// <summary>Returns whether the request was answered. If the service executes it, it comes back and is audited then.</summary>
    private async Task<bool> TryForwardForApprovalAsync(HttpContext http, Contract contract, Caller caller)
    {
        try
        {
            if (self() is not { } node || !await GrantApprovals.AppliesAsync(http, contract, caller, node.RetryingRegistry.Store)) return false;
            http.Request.RouteValues["path"] = "api" + http.Request.Path.Value;
            await managementProxy()!(http);
        }
        catch (HoldfastException refusal) when (!http.Response.HasStarted)
        {
            await NodeApi.ProblemAsync(http, refusal);
        }

        return true;
    }

    private static string Word(AccessLevel level) => level.ToString().ToLowerInvariant();
}

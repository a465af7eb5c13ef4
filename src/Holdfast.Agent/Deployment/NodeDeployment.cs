using System.Net;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Deployment;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Deployment;

/// <summary>Checks a host, installs this node's release on it and joins it; or rolls all of that back.</summary>
public sealed class NodeDeployment(
    IDeploymentCluster cluster,
    SshTarget target,
    DeployRequest request,
    DeploymentOptions options
) : IDisposable
{
    /// <summary>What to do after a deployment that was not rolled back.</summary>
    public const string ManualRollback = HostChecks.ManualRollback;

    private static readonly TimeSpan TokenLifetime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan TestLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StoreLimit = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly string _id = Guid.NewGuid().ToString("n");
    private HostLogin? _login;
    private HostSession? _session;
    private (DeployPlan Plan, string? Release)? _checked;
    private string? _tokenId;
    private string _packagesLeft = "";

    private HostSession Session => _session!;

    /// <summary>Verifies the host key, logs in and checks the host. Changes nothing.</summary>
    public async Task<DeployPlan> CheckAsync(CancellationToken cancellationToken)
    {
        var described = await cluster.DescribeAsync(cancellationToken);
        Validate(described);
        var ssh = new SshCommand(target, options);
        var pinnedKey = await new HostKeyVerifier(ssh, options).VerifyAsync(request.HostKey, cancellationToken);
        _login = new HostLogin(ssh, pinnedKey, request, options);
        _session = await _login.OpenAsync(cancellationToken);

        var facts = await ProbeAsync(described, cancellationToken);
        var release = new DirectoryInfo(described.ReleaseDirectory);
        var bytes = release.EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);
        var plan = new HostChecks(described, request, facts, bytes).Plan();
        _checked = (plan, facts.Has("installed") ? null : release.FullName);
        return plan;
    }

    /// <summary>Carries out the plan of <see cref="CheckAsync"/>, and reports each finished step.</summary>
    /// <returns>The result, as a sentence.</returns>
    /// <exception cref="HoldfastException">Also on cancellation. The message says what the rollback left.</exception>
    public async Task<string> DeployAsync(Func<string, Task> report, CancellationToken cancellationToken)
    {
        var (plan, release) = _checked ?? throw new InvalidOperationException("The host has not been checked.");
        RequireReady(plan);
        try
        {
            await InstallAsync(plan, release, report, cancellationToken);
            await JoinAsync(plan, report, cancellationToken);
        }
        catch (Exception error)
        {
            var cause = error switch
            {
                HoldfastException known => known,
                _ when cancellationToken.IsCancellationRequested => new HoldfastException(
                    ErrorKind.Conflict,
                    "deploy.interrupted",
                    $"The deployment to {target.Host} was interrupted."
                ),
                _ => StepFailed("deploy", error.Message),
            };
            var outcome = await RollBackAsync(plan) + _packagesLeft;
            throw new HoldfastException(cause.Kind, cause.Code, $"{cause.Message} {outcome}", cause.Hint, error);
        }

        var result = $"Deployed {(request.Client ? "client" : "node")} {plan.Node} at {plan.Address}.";
        return await FailureOfAsync(() => StepAsync("clean up", ["finish"], CancellationToken.None)) is { } failure
            ? $"{result} {failure.Message} Delete {HostChecks.WorkDirectory} on the host."
            : result;
    }

    /// <exception cref="HoldfastException">Code <c>deploy.check-failed</c>.</exception>
    public void RequireReady(DeployPlan plan)
    {
        var failed = plan.Checks.Where(check => check.Result == HostCheckResult.Failed).Select(check => check.Message);
        if (!plan.Ready)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "deploy.check-failed",
                $"Cannot deploy to {target.Host}. {string.Join(' ', failed)}",
                "Nothing was changed."
            );
        }
    }

    public void Dispose() => _session?.Dispose();

    private static HoldfastException Invalid(string message) =>
        new(ErrorKind.Invalid, "deploy.request-invalid", message, "Nothing was changed.");

    private static async Task<HoldfastException?> FailureOfAsync(Func<Task> action)
    {
        try
        {
            await action();
            return null;
        }
        catch (HoldfastException error)
        {
            return error;
        }
    }

    private void Validate(DeployCluster described)
    {
        if (request.Node is not null)
            EntityName.Require(request.Node, "node");
        if (request.Address is not null && !IPAddress.TryParse(request.Address, out _))
            throw Invalid($"The address '{request.Address}' is not an IP address.");
        if (request is { Client: true, Witness: true })
            throw Invalid("A machine cannot be both a client and a witness.");
        if (request.Witness && !described.UsesEtcd)
            throw Invalid("This cluster uses a database as its store, so it needs no witness.");
        if ($"{request.Password}{request.SudoPassword}".AsSpan().ContainsAny('\n', '\r', '\0'))
            throw Invalid("A password must be a single line.");
        if (!File.Exists(Path.Combine(described.ReleaseDirectory, "install")))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "deploy.no-release",
                $"This node runs from {described.ReleaseDirectory}, which has no installer.",
                "Deploy from a node that runs an installed release. After an update, run 'holdfast cluster upgrade'."
            );
        }
    }

    private async Task<HostFacts> ProbeAsync(DeployCluster described, CancellationToken cancellationToken)
    {
        string[] step = ["probe", described.Address, .. HostChecks.Prerequisites.Keys];
        var probe = await StepAsync("run the checks", step, cancellationToken);
        List<string> unreachable = [];
        foreach (var (address, port) in HostChecks.Endpoints(described, request))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if ((await Session.RunAsync("connect", address, $"{port}")).ExitCode != 0)
                unreachable.Add(DoorAddress.At(address, port));
        }

        // Only the part of the offset that the round trip cannot explain counts.
        var before = options.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var clock = await StepAsync("read the clock", ["clock"], cancellationToken);
        var after = options.Time.GetUtcNow().ToUnixTimeMilliseconds();
        if (!long.TryParse(clock, out var theirs))
            throw StepFailed("read the clock", clock);
        var ahead = TimeSpan.FromMilliseconds(theirs - Math.Max(before, Math.Min(theirs, after)));
        return new HostFacts(probe) { ClockAhead = ahead, Unreachable = unreachable };
    }

    private async Task InstallAsync(
        DeployPlan plan,
        string? release,
        Func<string, Task> report,
        CancellationToken cancellationToken
    )
    {
        await StepAsync("begin the deployment", ["begin", _id], cancellationToken);
        if (plan.Packages.Count > 0)
        {
            _packagesLeft = " Any packages that apt-get did install stay.";
            await StepAsync("install packages", ["packages", .. plan.Packages], cancellationToken);
            _packagesLeft = $" Packages that were installed stay: {string.Join(", ", plan.Packages)}.";
            await report($"installed the packages {string.Join(", ", plan.Packages)}");
        }

        if (release is not null)
        {
            Require("copy the release", await Session.CopyAsync(release, cancellationToken));
            await report("copied the release");
            await StepAsync(
                "install Holdfast",
                request.Client ? ["install", "--allow-sleep"] : ["install"],
                cancellationToken
            );
            await report("installed Holdfast");
        }

        await StepAsync("start holdfast.service", ["start"], cancellationToken);
        await report("started holdfast.service");
    }

    private async Task JoinAsync(DeployPlan plan, Func<string, Task> report, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var token = (await cluster.CreateTokenAsync(TokenLifetime, CancellationToken.None)).Token;
        _tokenId = JoinToken.Parse(token).Id;
        string[] kind =
            request.Client ? ["--client"]
            : request.Witness ? ["--witness"]
            : [];
        await StepAsync(
            "join the cluster",
            ["join", token, "--node", plan.Node, "--address", plan.Address, .. kind],
            cancellationToken
        );
        await report($"joined the cluster as {plan.Node}");

        NodeTestAnswer? test = null;
        await RetryAsync(TestAsync, TestLimit, cancellationToken);
        await RetryAsync(RequireUpAsync, StoreLimit, cancellationToken);
        await report($"tested the connection: {test!.RoundTripMs:0.0} ms round trip");

        async Task TestAsync()
        {
            test = await cluster.TestAsync(plan.Node, cancellationToken);
            if (!test.Works)
                throw TestFailed(test.Sentence);
        }

        async Task RequireUpAsync()
        {
            var node = (await cluster.DescribeAsync(cancellationToken)).Nodes.FirstOrDefault(node =>
                node.Name == plan.Node
            );
            if (node is not { HasLease: true } || (plan.Voter && !node.Votes))
                throw TestFailed(
                    $"Node {plan.Node} {(node?.HasLease == true ? "did not become a voter" : "got no lease")}."
                );
        }

        static HoldfastException TestFailed(string message) =>
            new(
                ErrorKind.Unavailable,
                "deploy.test-failed",
                message,
                "Check that no firewall blocks TCP 7443, or 2379 and 2380 on voters."
            );
    }

    /// <summary>The cluster comes first: with two voters, stopping one before it is removed would cost the quorum.</summary>
    private async Task<string> RollBackAsync(DeployPlan plan)
    {
        // Without a token, this deployment did not join the host. If another one did, undo must refuse.
        var undo =
            $"run '{HostChecks.WorkDirectory}/undo{(_tokenId is null ? "" : " --evicted")}' as root on {target.Host}";
        if (_tokenId is { } id && await FailureOfAsync(() => CancelJoinAsync(id)) is { } stuck)
        {
            return $"The rollback failed: {stuck.Message} Node {plan.Node} may still be a member, so Holdfast was left "
                + $"running on the host. If 'holdfast node list' shows it, run 'holdfast node evict {plan.Node}'. "
                + $"Then {undo}.";
        }

        if (await FailureOfAsync(UndoAsync) is { } failure)
        {
            return $"The host is not a member of the cluster, but could not be cleaned up: {failure.Message} "
                + $"If {HostChecks.WorkDirectory} still exists, Holdfast may be installed and running: {undo}.";
        }

        return "The deployment was rolled back.";
    }

    private Task CancelJoinAsync(string tokenId) =>
        RetryAsync(() => cluster.CancelJoinAsync(tokenId, CancellationToken.None), StoreLimit, CancellationToken.None);

    private async Task UndoAsync()
    {
        var failure = Session.IsLost ? null : await FailureOfAsync(RunAsync);
        if (Session.IsLost)
        {
            Session.Dispose();
            _session = null;
            _session = await _login!.OpenAsync(CancellationToken.None);
            await RunAsync();
        }
        else if (failure is not null)
        {
            throw failure;
        }

        Task RunAsync() => StepAsync("undo the changes", ["undo", _id], CancellationToken.None);
    }

    private async Task RetryAsync(Func<Task> action, TimeSpan limit, CancellationToken cancellationToken)
    {
        var begun = options.Time.GetTimestamp();
        while (await FailureOfAsync(action) is { } failure)
        {
            if (options.Time.GetElapsedTime(begun) > limit)
                throw failure;
            await Task.Delay(Pause, options.Time, cancellationToken);
        }
    }

    private async Task<string> StepAsync(string purpose, string[] step, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return Require(purpose, await Session.RunAsync(step));
    }

    private string Require(string purpose, ProcessResult result) =>
        result.ExitCode == 0 ? result.Output : throw StepFailed(purpose, result.Output);

    private HoldfastException StepFailed(string purpose, string output) =>
        new(
            ErrorKind.Conflict,
            "deploy.step-failed",
            $"Cannot {purpose} on {target.Host}: {SshCommand.LastWords(output)}.",
            "Fix the cause, then deploy again."
        );
}

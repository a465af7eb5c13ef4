using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Leash.Protocol;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Resources.Services;

/// <summary>
/// A service that systemd runs, outside our namespaces. A <em>grant</em> ties it to the lease: a file without which
/// systemd does not start it, whoever asks. The leash creates the grant, and revokes it before anything else.
/// </summary>
internal sealed partial class ServiceResource(ResourceContext context, string tag) : IResource
{
    // The gate in /etc hides this one. A start does not rely on it: it can be late, or /etc can be read-only.
    private const string Start = $$"""
        set -e
        unit=$1 grant=$2 name={{ServiceGates.FileName}} folder=/run/systemd/system/$1.d
        [ "$3" = "$unit" ] || rm -f "/run/systemd/system/$3.d/$name" # Older builds gated the alias.
        mkdir -p "$folder" "${grant%/*}"
        printf %s "$4" >"$folder/$name.new"
        mv -f "$folder/$name.new" "$folder/$name"
        case $(systemctl --no-ask-password show --property=DropInPaths --property=NeedDaemonReload "$unit") in
          *NeedDaemonReload=yes*) systemctl --no-ask-password daemon-reload ;;
          *"/$unit.d/$name"*) ;;
          *) systemctl --no-ask-password daemon-reload ;;
        esac
        rm -f "$grant"
        {{Revocations.StopService}}
        systemctl --no-ask-password reset-failed "$unit" 2>/dev/null || :
        : >"$grant"
        systemctl --no-ask-password start "$unit"
        """;

    private const string Stop = $$"""
        rm -f "$2" "${2%/*}/$3"
        {{Revocations.StopService}}
        """;

    private const string Kill = "systemctl --no-ask-password kill --signal=KILL \"$1\"";

    private readonly string _name = ServiceResourceType.UnitOf(context.Resource)!;
    private readonly Systemd _systemd = new(context.Time);
    private readonly ServiceHealth _health = new(context.Time, context.Resource.StartTimeout);
    private readonly Lock _healthLock = new();
    private bool? _reportedWaiting;
    private DateTime _packagesChanged = PackageManager.LastChange;

    public TimeSpan? CheckInterval =>
        context.Resource.Duration("check-interval", ServiceResourceType.DefaultCheckInterval);

    // A service keeps running while systemd does not respond.
    public async Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken) =>
        context.Started(held, tag)
        && (await _systemd.TryShowAsync(_name, cancellationToken) is not { } unit || Observe(unit) is null);

    public async Task OnlineAsync(CancellationToken cancellationToken)
    {
        var unit = await _systemd.ShowAsync(_name, cancellationToken);
        if (ServiceRules.WhyNotLoaded(unit) is { } cause)
            throw ResourceFailure.Of("service-missing", $"systemd on node {context.Node} {cause}");
        if (ServiceGates.IsGranted(unit.Id))
            throw ResourceFailure.Of(
                "service-granted",
                $"Another role runs {_name} on node {context.Node}.",
                "A service can belong to only one role; remove it from the other."
            );
        if (await StartAsync(unit, cancellationToken) is not { } failure)
            return;

        await OfflineAsync(CancellationToken.None);
        throw ResourceFailure.Of(
            "service-failed",
            $"{_name} on node {context.Node}: {failure}.",
            $"See 'journalctl -u {_name}' there."
        );
    }

    public async Task OfflineAsync(CancellationToken cancellationToken)
    {
        try
        {
            var unit = await _systemd.TryShowAsync(_name, cancellationToken);
            var result = await RunAsync(Stop, context.Resource.StopTimeout, "", unit, cancellationToken);
            if (result.TimedOut)
                await RunAsync(Kill, TimeSpan.FromSeconds(10), "", unit, cancellationToken);
            if (result is not { TimedOut: false, ExitCode: 0 })
                LogStopFailed(
                    context.Logger,
                    _name,
                    result.TimedOut ? "timed out" : ResourceFailure.LastLine(result.Output)
                );
        }
        catch (LeashRefusedException refusal)
        {
            LogStopFailed(context.Logger, _name, refusal.Message);
        }

        // The leash believes systemd only when it says that the service is neither active nor about to be.
        await context
            .Leash.StopAsync(context.Unit, SignalNames.Terminate, TimeSpan.Zero, cancellationToken)
            .AsEffectOf("stop-failed", $"{_name} could not be stopped");
    }

    /// <exception cref="IOException">systemd does not respond, which does not count as a failure.</exception>
    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        var unit = await _systemd.ShowAsync(_name, cancellationToken);
        if (Observe(unit) is { } problem)
            return problem;
        if (!_health.IsWaiting || context.IsInMaintenance() || PackageManager.IsBusy())
            return null;

        // Debian's package scripts stop a disabled unit, but do not start it again.
        if (await StartAsync(unit, cancellationToken) is { } failure)
            return $"{_name} did not start after a package upgrade: {failure}";
        lock (_healthLock)
        {
            _health.OnRestarted();
            ReportUpgrade();
        }

        return null;
    }

    public async Task<bool> IsUpgradingAsync(CancellationToken cancellationToken)
    {
        // A probe can fail before the next check has seen the stop.
        if (
            !_health.IsUpgrading
            && PackageManager.IsBusy()
            && await _systemd.TryShowAsync(_name, cancellationToken) is { } unit
        )
            Observe(unit);
        return _health.IsUpgrading;
    }

    private string? Observe(ServiceUnit unit)
    {
        lock (_healthLock)
        {
            // A whole installation can fit between two checks.
            var isInstalling = PackageManager.IsBusy() || _packagesChanged != PackageManager.LastChange;
            _packagesChanged = PackageManager.LastChange;
            var problem = _health.Observe(unit, isInstalling && !context.IsInMaintenance());
            ReportUpgrade();
            return problem;
        }
    }

    private void ReportUpgrade()
    {
        if (_health.IsWaiting == _reportedWaiting)
            return;
        var cause = $"{_name} was stopped during a package upgrade";
        context.ReportImpairment(_health.IsWaiting ? Impairments.Describe(Impairments.Paused, cause) : null);
        if (_health.IsWaiting)
            context.Tell(
                "resource.upgrading",
                $"{cause}. Waiting up to {Durations.Format(ServiceHealth.UpgradeLimit)} for the upgrade to end."
            );
        else if (_reportedWaiting is true)
            context.Tell("resource.upgraded", $"{_name} was started again after the package upgrade.");
        _reportedWaiting = _health.IsWaiting;
    }

    /// <summary>Returns why the unit did not start, or null.</summary>
    private async Task<string?> StartAsync(ServiceUnit unit, CancellationToken cancellationToken)
    {
        var limit = context.Resource.StartTimeout;
        var result = await RunAsync(Start, limit, tag, unit, cancellationToken)
            .AsEffectOf("start-failed", $"{_name} could not be started");
        return result.TimedOut ? $"it did not start within {Durations.Format(limit)}"
            : result.ExitCode != 0 ? CauseOf(result.Output)
            : null;
    }

    // systemctl prints the cause of a failed job, and then a line that only says where the details are.
    private static string CauseOf(string output) => ResourceFailure.LastLine(output.Split("\nSee ")[0]).TrimEnd('.');

    private Task<RunResult> RunAsync(
        string script,
        TimeSpan limit,
        string newTag,
        ServiceUnit? unit,
        CancellationToken cancellationToken
    )
    {
        var id = unit?.Id ?? _name;
        var grant = ServiceGates.GrantOf(id);
        var request = new RunRequest
        {
            Unit = context.Unit,
            Warrant = context.Warrant,
            Command = ["sh", "-c", script, "sh", id, grant, _name, ServiceGates.TextOf(id, isOrdered: false)],
            Timeout = limit,
            Tag = newTag,
            InMachine = true,
            // When systemd does not respond, the leash keeps what it was given at the start.
            Revocations = unit is null ? [] : [Revocations.Service(id, grant, unit.ControlGroup)],
        };
        return context.Leash.RunAsync(request, cancellationToken);
    }

    [LoggerMessage(3150, LogLevel.Warning, "{Service} was not stopped gracefully: {Reason}")]
    private static partial void LogStopFailed(ILogger logger, string service, string reason);
}

using System.Globalization;
using Holdfast.Demo.Replication;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Campaign;

/// <summary>
/// Faults that strike inside a promotion or a rewind. They recognize the phase without asking the product.
/// </summary>
internal static class PhaseFaults
{
    /// <summary>
    /// Strikes when the file <c>promote</c> appears. It hits if that member has not acknowledged a commit yet.
    /// </summary>
    public static async Task InPromotionAsync(FaultContext fault, Victim victim)
    {
        var begun = BootClock.Now;
        var promoting = new TaskCompletionSource<(LabHost Host, TimeSpan? StruckAt)>();
        var struck = 0;
        List<FileSystemWatcher> watchers = [];
        try
        {
            foreach (var standby in fault.Before.Standbys)
            {
                var process = victim.FindOn(standby);
                var watcher = new FileSystemWatcher(
                    $"/proc/{standby.InitId}/root{HoldfastDatabase.DataDirectory}",
                    "promote"
                );
                watchers.Add(watcher);
                watcher.Created += (_, _) =>
                {
                    if (Interlocked.Exchange(ref struck, 1) == 0)
                        promoting.SetResult((standby, Strike(standby, victim, process) ? BootClock.Now : null));
                };
                watcher.EnableRaisingEvents = true;
            }

            var isPlanned = fault.Pick(true, false);
            fault.Notes.Add(isPlanned ? "switchover" : "failover");
            await (isPlanned ? fault.Database.BeginSwitchOverAsync(fault.Synchronous) : fault.Primary.PowerOffAsync());
            await Waiting.UntilAsync(() => promoting.Task.IsCompleted, Limit, "a standby is promoted");
        }
        finally
        {
            watchers.ForEach(watcher => watcher.Dispose());
        }

        var (host, struckAt) = await promoting.Task;
        await FinishAsync(fault, host, victim);
        fault.Missed =
            struckAt is null
            || fault
                .Load.Ledger.Since(begun)
                .Any(commit => commit.Host == host.Name && commit.AcknowledgedAt < struckAt);
    }

    /// <summary>
    /// Strikes the former primary while <c>pg_rewind</c> runs there, before or after its first writes.
    /// </summary>
    public static async Task InRewindAsync(FaultContext fault, Victim victim)
    {
        // Its own writer keeps inserting after the cable is pulled, so its WAL diverges.
        var host = fault.Primary;
        await host.PullCableAsync();
        await fault.Load.WaitCommittingAsync();
        await host.PlugCableAsync();

        var written = fault.Pick(0, 1 << 20, 8 << 20);
        fault.Notes.Add($"after {written >> 20} MiB");
        if (await StopRewindAsync(fault, host, written) is not { } rewind)
        {
            fault.Missed = true;
            return;
        }

        fault.Missed = !Strike(host, victim, victim.FindOn(host));
        await FinishAsync(fault, host, victim);
        if (victim == Victim.Agent)
            host.TrySend(rewind, Signal.Continue);
    }

    /// <summary>Holds <c>pg_rewind</c> with SIGSTOP. Returns null if the member rejoins without that.</summary>
    private static async Task<int?> StopRewindAsync(FaultContext fault, LabHost host, long written)
    {
        int? rewind = null;
        var check = Task.FromResult<Topology?>(null);
        var nextCheck = BootClock.Now;
        await Waiting.UntilAsync(
            () =>
            {
                // The health check runs beside the search, because it can take longer than a rewind.
                if (check is { IsCompleted: true, Result: null } && BootClock.Now > nextCheck)
                    (check, nextCheck) = (fault.Database.ObserveAsync(), BootClock.Now + TimeSpan.FromSeconds(1));
                rewind = Victim.Rewind.TryFindOn(host);
                return rewind is not null || check is { IsCompleted: true, Result: not null };
            },
            Limit,
            $"{host.Name} rejoins"
        );
        if (rewind is not { } process)
            return null;

        await Waiting.UntilAsync(() => !(BytesWritten(process) < written), Limit, "pg_rewind writes");
        return host.TrySend(process, Signal.Stop) && host.CommandLine(process).Count > 0 ? process : null;
    }

    // Cutting the power takes longer than a promotion, so the host's processes are frozen first.
    private static bool Strike(LabHost host, Victim victim, int process)
    {
        if (victim != Victim.Host)
            return host.TrySend(process, Signal.Kill);
        host.FreezeUntilPowerOff();
        return true;
    }

    private static async Task FinishAsync(FaultContext fault, LabHost host, Victim victim)
    {
        fault.Notes.Add($"{victim} of {host.Name}".ToLowerInvariant());
        if (victim == Victim.Host)
            await host.PowerOffAsync();
        await fault.PauseAsync(1000);
    }

    private static long? BytesWritten(int process)
    {
        const string Field = "wchar:";
        try
        {
            var line = File.ReadLines($"/proc/{process}/io")
                .First(line => line.StartsWith(Field, StringComparison.Ordinal));
            return long.Parse(line.AsSpan(Field.Length), CultureInfo.InvariantCulture);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null; // It has ended.
        }
    }
}

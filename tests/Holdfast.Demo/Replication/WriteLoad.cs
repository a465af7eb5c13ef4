using System.Globalization;
using System.Net;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Probing;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Replication;

/// <summary>
/// Two writers at the floating address and one at each member's own address, and the checks of their rows.
/// </summary>
internal sealed class WriteLoad : IDisposable
{
    private const string Account = "writer";

    private readonly DatabaseSite _site;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Writer> _writers;
    private readonly List<Thread> _threads;

    private WriteLoad(DatabaseSite site, WritePace pace)
    {
        _site = site;
        var login = site.Administrator with { User = Account, Password = Account };
        _writers =
        [
            .. site.Hosts.Select(host => new Writer(IPAddress.Parse(host.Address), host.Name, login, pace, Ledger)),
        ];
        if (site.FloatingAddress is { } floating)
            _writers.AddRange(Enumerable.Range(0, 2).Select(_ => new Writer(floating, null, login, pace, Ledger)));
        _threads =
        [
            .. _writers.Select(writer => site.Lab.Client.Network.StartThread("writer", () => writer.Run(_stop.Token))),
        ];
    }

    public Ledger Ledger { get; } = new();

    /// <summary>Creates the table and an unprivileged account, and returns once rows are being committed.</summary>
    public static async Task<WriteLoad> StartAsync(DatabaseSite site, WritePace pace)
    {
        await site.QueryAsync(
            (await site.WaitHealthyAsync()).Primary,
            $"""
            set password_encryption = 'scram-sha-256';
            drop table if exists ledger;
            drop role if exists {Account};
            create role {Account} login password '{Account}';
            create table ledger (id bigint primary key, payload text not null);
            grant insert on ledger to {Account}
            """
        );
        var load = new WriteLoad(site, pace);
        try
        {
            await load.WaitCommittingAsync();
            return load;
        }
        catch
        {
            load.Dispose();
            throw;
        }
    }

    /// <summary>Waits until an application has had some commits acknowledged that it sent after this call.</summary>
    public async Task WaitCommittingAsync(int count = 10)
    {
        var since = BootClock.Now;
        try
        {
            await Waiting.UntilAsync(() => Ledger.Since(since).Count(IsApplication) >= count, Limit, "commits resume");
        }
        catch (TimeoutException timeout)
        {
            var failures = _writers.Select(writer => writer.LastFailure).OfType<string>().Distinct();
            throw new TimeoutException($"{timeout.Message}. Last failures: {string.Join("; ", failures)}", timeout);
        }
    }

    /// <summary>Returns the application's longest time between two commits since an instant.</summary>
    public TimeSpan LongestOutage(TimeSpan since)
    {
        var probes = Ledger.Commits.Where(IsApplication).Select(commit => commit.Probe);
        return Outage.Longest(probes, since, BootClock.Now)!.Value.Duration;
    }

    /// <summary>Returns the acknowledged commits whose rows a primary lacks.</summary>
    public async Task<IReadOnlyList<Commit>> FindLostAsync(LabHost primary)
    {
        // Taken first: a commit that is acknowledged during the query must not look lost.
        var acknowledged = Ledger.Commits;
        var rows = (await _site.QueryAsync(primary, "select string_agg(id::text, ' ') from ledger"))[0];
        var present = rows.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(row => long.Parse(row, CultureInfo.InvariantCulture))
            .ToHashSet();
        return [.. acknowledged.Where(commit => !present.Contains(commit.Row))];
    }

    /// <summary>Stops writing, and checks that all members have the same rows and pass amcheck.</summary>
    /// <returns>The acknowledged commits that are missing.</returns>
    public async Task<IReadOnlyList<Commit>> FinishAsync()
    {
        const string Digest =
            "select count(*) || ' rows, ' || md5(string_agg(md5(id || payload), '' order by id)) from ledger";
        Stop();
        var primary = (await _site.WaitHealthyAsync()).Primary;
        await _site.QueryAsync(primary, "create extension if not exists amcheck");
        foreach (var host in _site.Hosts)
        {
            await _site.WaitAsync(
                async () => (await _site.QueryAsync(host, Digest))[0] == (await _site.QueryAsync(primary, Digest))[0],
                $"{host.Name} has the same rows as {primary.Name}"
            );
            await _site.QueryAsync(host, "select bt_index_check('ledger_pkey', heapallindexed => true)");
        }

        return await FindLostAsync(primary);
    }

    public void Dispose()
    {
        Stop();
        _stop.Dispose();
    }

    // Where there is a floating address, only commits through it count as service.
    private bool IsApplication(Commit commit) => commit.Host is null || _site.FloatingAddress is null;

    private void Stop()
    {
        _stop.Cancel();
        _threads.ForEach(thread => thread.Join());
    }
}

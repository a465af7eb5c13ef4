using System.Collections.Concurrent;
using System.Net;
using Holdfast.Demo.Campaign;
using Holdfast.Demo.Replication;
using Holdfast.Demo.RestorePoints;
using Holdfast.Demo.Scenarios;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;
using Holdfast.Lab.Probing;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Mixed;

/// <summary>Starts the mixed scenario's services and clients, injects its faults and checks the results.</summary>
internal sealed class MixedRun(ScenarioSite site, LabCluster cluster, HoldfastDatabase database, Observer observer)
{
    private const string Web = "web";
    private const string WebAddress = "10.77.0.102";
    private const int WebPort = 7000;

    private const string WebScript = """
        use IO::Socket::INET;
        my $server = IO::Socket::INET->new(LocalPort => $ARGV[0], Listen => 512, ReuseAddr => 1) or die $!;
        $SIG{PIPE} = "IGNORE";
        while (1) { my $client = $server->accept or next; print $client "$ENV{HOLDFAST_NODE}\n"; }
        """;

    private static readonly string WebRole = $$"""
        roles:
          {{Web}}:
            resources:
              address: { type: ip-address, address: {{WebAddress}}/24 }
              service: { type: process, user: root, command: [perl, {{SharedDirectory}}/web.pl, "{{WebPort}}"], depends-on: [address] }
        """;

    private static readonly string[] Roles = [Web, HoldfastDatabase.Role, VolumeWriter.Role, VolumeWriter.Volume];
    private static readonly TimeSpan HealingLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan ClientPatience = TimeSpan.FromSeconds(2);

    // A sync scans a shared volume every 10 s.
    private static readonly TimeSpan SyncPatience = TimeSpan.FromSeconds(15);

    private readonly ConcurrentQueue<string> _failures = new();
    private readonly VolumeWriter _writer = new(site);
    private int _needlessRestarts;
    private int _stallRestarts;

    public async Task<ScenarioResult> RunAsync()
    {
        await StartServicesAsync();
        using var load = await WriteLoad.StartAsync(
            database,
            new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1))
        );
        var target = new IPEndPoint(IPAddress.Parse(WebAddress), WebPort);
        using var web = new Prober(
            site.Lab.Client.Network,
            target,
            TimeSpan.FromMilliseconds(200),
            TimeSpan.FromSeconds(1)
        );
        var audit = new HealthAudit(cluster.Hosts, Services(web, load), Fail);
        var status = await WaitHealthyAsync(audit, Limit) ?? throw new InvalidOperationException(_failures.Last());

        var begun = BootClock.Now;
        using var stop = new CancellationTokenSource();
        var auditing = audit.RunAsync(stop.Token);
        int faults;
        try
        {
            faults = await InjectAllAsync(audit, status);
        }
        finally
        {
            await stop.CancelAsync();
            await auditing;
        }

        var outage = (TimeSpan[])
            [Outage.Longest(web.Probes, begun, BootClock.Now)!.Value.Duration, load.LongestOutage(begun)];
        site.Say("Checking the acknowledged writes, and restoring every successful backup…");
        var lost = (await load.FinishAsync()).Count + await CountLostFilesAsync();
        var backups = await new BackupAudit(cluster, _writer, Fail).RestoreAllAsync(cluster.Hosts[0]);
        return new(outage.Max(), lost, Roles.Sum(observer.DoubleActive) + load.Ledger.FindDoublePrimaries().Count)
        {
            Failures = [.. _failures],
            Figures = new Dictionary<string, double>
            {
                ["seed"] = site.Options.Campaign.Seed,
                ["faults"] = faults,
                ["snapshots"] = backups,
                ["needlessRestarts"] = _needlessRestarts,
                ["stallRestarts"] = _stallRestarts,
                ["falseHealthSeconds"] = Math.Round(audit.FalseHealth.TotalSeconds),
            },
        };
    }

    private static bool IsRecent(TimeSpan instant, TimeSpan patience) => BootClock.Now - instant < patience;

    private AuditedService[] Services(Prober web, WriteLoad load) =>
        [
            new(
                Web,
                status => status.ClaimOf(Web),
                () => IsRecent(web.Probes.LastOrDefault(probe => probe.IsGood).EndedAt, ClientPatience)
            ),
            new(
                HoldfastDatabase.Role,
                status => status.ClaimOf(HoldfastDatabase.Role),
                () => load.Ledger.Since(BootClock.Now - ClientPatience).Any(commit => commit.Host is null)
            ),
            new(
                VolumeWriter.Role,
                status => status.ClaimOf(VolumeWriter.Role),
                () => IsRecent(_writer.LastWrite, ClientPatience)
            ),
            // A sync that has nothing to copy may be down without any client noticing.
            new(
                VolumeWriter.Sync,
                status => status.SyncClaim == true ? true : null,
                () => IsRecent(_writer.MirroredUntil, SyncPatience)
            ),
        ];

    private async Task StartServicesAsync()
    {
        site.Say("Starting a service, a database, a shared volume, a sync and a backup policy…");
        observer.Assign(Web, IPAddress.Parse(WebAddress));
        observer.Assign(HoldfastDatabase.Role, database.FloatingAddress);
        await File.WriteAllTextAsync(Path.Join(site.SharedPath, "web.pl"), WebScript);
        await cluster.ApplyAsync(cluster.Hosts[0], WebRole);
        await database.CreateAsync();
        await _writer.StartAsync(cluster);
        await PolicyBackups.ApplyPolicyAsync(cluster, cluster.Hosts[0], every: "1m");
    }

    private async Task<int> InjectAllAsync(HealthAudit audit, StatusSample status)
    {
        var faults = new MixedFaults(cluster, database, Roles);
        var (end, count) = (BootClock.Now + site.Options.Duration, 0);
        foreach (
            var (kind, random) in new CampaignPlan(site.Options.Campaign.Seed, int.MaxValue, MixedFaults.Kinds).Deal()
        )
        {
            if (BootClock.Now >= end)
                break;
            var (fault, begun) = (faults.Create(kind, random, status), BootClock.Now);
            site.Say(
                $"{++count}. {fault.Description} ({string.Join(", ", Roles.Select(role => $"{role} on {status.OwnerOf(role)}"))})"
            );
            await fault.InjectAsync();
            var healed = await WaitHealthyAsync(audit, HealingLimit);
            CheckRestarts(kind, fault, status, begun);
            status = healed
                ?? await WaitHealthyAsync(audit, Limit)
                ?? throw new InvalidOperationException(_failures.Last());
        }

        return count;
    }

    // A unit with a dot in its name is a resource's helper. Standbys follow a new primary without a restart.
    private void CheckRestarts(string kind, MixedFault fault, StatusSample before, TimeSpan since)
    {
        var restarted =
            from fact in observer.Facts
            where fact.InitOf?.Contains('.', StringComparison.Ordinal) == false
            group fact by (Unit: fact.InitOf!, fact.Name) into process
            where process.Min(fact => fact.From) > since
            let unit = process.Key.Unit
            let instance = unit.Split('/')[0].Split('@')
            where Roles.Contains(instance[0]) && instance[0] != fault.TouchedRole
            where (instance is [_, var node] ? node : before.OwnerOf(instance[0])) != fault.TouchedNode
            select unit.Split('/')[0];
        foreach (var role in restarted.Distinct())
        {
            _needlessRestarts++;
            _stallRestarts += kind == MixedFaults.Stall ? 1 : 0;
            Fail($"{role} restarted needlessly when {fault.Description}");
        }
    }

    private async Task<StatusSample?> WaitHealthyAsync(HealthAudit audit, TimeSpan limit)
    {
        var (begun, status) = (BootClock.Now, default(StatusSample));
        do
        {
            // Long enough for a client to notice a fault that has only just struck.
            await Task.Delay(ClientPatience, TimeProvider.System);
            status = await StatusSample.TakeAsync(cluster.Hosts);
            if (status is { IsHealthy: true } && !audit.FindUnserved().Any())
            {
                site.Say($"   healthy after {(BootClock.Now - begun).TotalSeconds:0} s");
                return status;
            }
        } while (BootClock.Now - begun < limit);

        var unserved = string.Join(", ", audit.FindUnserved().DefaultIfEmpty("none"));
        Fail(
            $"not healthy after {limit.TotalSeconds:0} s. Unserved clients: {unserved}. Status: {status?.ToString() ?? "no quorum"}"
        );
        return null;
    }

    private async Task<int> CountLostFilesAsync()
    {
        var (host, end) = (cluster.Hosts[0], BootClock.Now);
        var lines = await _writer.CountLostAsync(host, VolumeWriter.Journal, end);
        while (_writer.MirroredUntil < end && BootClock.Now - end < HealingLimit)
            await Task.Delay(ClientPatience, TimeProvider.System);
        return lines + _writer.FindUnmirrored().Count(note => note.At < end);
    }

    private void Fail(string failure)
    {
        site.Say($"   FAILED: {failure}");
        _failures.Enqueue(failure);
    }
}

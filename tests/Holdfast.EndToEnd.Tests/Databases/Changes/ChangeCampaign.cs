using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;
using Xunit.Abstractions;
using static Holdfast.EndToEnd.Tests.Databases.Changes.DatabaseAdministrator;

namespace Holdfast.EndToEnd.Tests.Databases.Changes;

/// <summary>An administrator's random changes to one database. Each hold is resolved as its message says.</summary>
internal sealed class ChangeCampaign(
    FourDatabaseNodes lab,
    DatabaseAdministrator admin,
    Random random,
    ITestOutputHelper output
)
{
    private readonly RowOracle _oracle = new(lab, admin);
    private readonly Dictionary<LabHost, ImmutableSortedSet<int>> _snapshots = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private LabHost _primary = null!;
    private LabHost? _foreign;

    private ReplicatedDatabase Database => admin.Database;

    private string Data => Database.DataDirectory;

    public async Task RunAsync(int steps)
    {
        await Database.CommandAsync(admin.Create([lab["a"], lab["b"]]));
        _primary = await admin.SettledAsync();
        await Database.SqlAsync("CREATE TABLE orders (id int PRIMARY KEY)");
        await _oracle.WriteAsync();

        // The first two are listed twice, so that members often leave and return to a new role.
        Func<Task>[] kinds =
        [
            RecreateAsync,
            RemoveAsync,
            RecreateAsync,
            RemoveAsync,
            AddAsync,
            RestoreAsync,
            SwapAsync,
            ChangeParameterAsync,
            PauseAsync,
        ];
        var step = Pick(kinds);
        for (var number = 1; number <= steps; number++)
        {
            Log($"--- step {number}: members {Names(admin.Members)}, primary {_primary.Name}");
            await step();
            await CheckAndWriteAsync();
            step = random.Next(5) == 0 ? step : Pick(kinds);
        }
    }

    private async Task AddAsync()
    {
        if (admin.Outsiders.Length == 0)
        {
            await RemoveAsync();
            return;
        }

        var node = Pick(admin.Outsiders);
        Log($"add {node.Name}");
        await admin.SetMembersAsync([.. admin.Members, node]);
    }

    private async Task RemoveAsync()
    {
        var node = Pick(admin.Members);
        if (admin.Members.Length == 2)
        {
            await AddAsync();
            await CheckAndWriteAsync();
        }

        Log($"remove {node.Name}");
        LabHost[] staying = [.. admin.Members.Except([node])];
        var successor = Pick(staying);
        if (node == _primary)
            await admin.MoveAsync(successor);
        await admin.SetMembersAsync(staying);
    }

    private async Task RecreateAsync()
    {
        var (former, last) = (admin.Members, _primary);
        var nodes = random.Next(3) == 0 ? former : [.. Shuffled(admin.Outsiders).Concat(Shuffled(former)).Take(2)];
        var (forces, choice) = (random.Next(2) == 0, random.Next(1000));
        await admin.DeleteAsync();
        var answer = await CreateAsync(nodes);
        if (!nodes.Any(_oracle.Stored.ContainsKey))
        {
            Log("it starts empty: delete it, and return to the former members");
            Assert.Contains("starts empty", answer, StringComparison.Ordinal);
            await admin.SettledAsync();
            await admin.DeleteAsync();
            await Task.WhenAll(nodes.Select(admin.EraseAsync));
            await CreateAsync(nodes = former);
        }

        if (
            !AwaitsForce(
                await Database.UntilAsync(now => now.Flag("acceptsWrites") || AwaitsForce(now), "served or held")
            )
        )
            return;

        if (!forces && !nodes.Contains(last))
        {
            Log($"it is held: add the last primary, {last.Name}");
            await admin.SetMembersAsync([.. nodes, last]);
            return;
        }

        var copies = nodes.Where(_oracle.Stored.ContainsKey).ToList();
        var chosen = copies[choice % copies.Count];
        Log($"it is held: force {chosen.Name}");
        await admin.ForceAsync(chosen);
        _oracle.Force(chosen);
    }

    private async Task RestoreAsync()
    {
        var node = Pick(admin.Members);
        if (!_snapshots.ContainsKey(node))
        {
            await PauseAsync(node);
            await CheckAndWriteAsync();
        }

        Log($"restore the snapshot of {node.Name}");
        await admin.StopAsync();
        await node.ShellAsync($"rm -rf {Data}; cp -a {Data}.snapshot {Data}");
        _oracle.Stored[node] = _snapshots[node];
        await admin.StartAsync();
    }

    private async Task SwapAsync()
    {
        var (node, isEmpty) = (Pick(admin.Members), random.Next(2) == 0);
        var donor = Pick([.. admin.Members.Except([node])]);
        Log($"give {node.Name} {(isEmpty ? "an empty directory" : $"the directory of {donor.Name}")}");
        await admin.StopAsync();
        await admin.EraseAsync(node);
        _oracle.Stored.Remove(node);
        if (!isEmpty)
        {
            await donor.ShellAsync($"tar -cf /opt/beats/swap.tar -P {Data}");
            await node.ShellAsync("tar -xf /opt/beats/swap.tar -P; rm /opt/beats/swap.tar");
            _foreign = node;
        }

        await admin.StartAsync();
    }

    private async Task ChangeParameterAsync()
    {
        var (name, value) = Pick([("work_mem", "6MB"), ("max_connections", "50"), ("max_connections", "120")]);
        var resets = random.Next(2) == 0;
        Log($"set {name}={value}{(resets ? ", and reset it" : "")}");
        await admin.SetAsync("--parameter", $"{name}={value}");
        foreach (var member in admin.Members)
            await Database.UntilSqlAsync($"SHOW {name}", value, member);
        if (resets)
            await admin.SetAsync("--reset-parameter", name);
    }

    private Task PauseAsync() => PauseAsync(Pick(admin.Members));

    private async Task PauseAsync(LabHost node)
    {
        Log($"stop, take a snapshot of {node.Name}, and start");
        await admin.StopAsync();
        await node.ShellAsync($"rm -rf {Data}.snapshot; cp -a {Data} {Data}.snapshot");
        _snapshots[node] = _oracle.Stored[node];
        await admin.StartAsync();
    }

    private Task<string> CreateAsync(LabHost[] nodes)
    {
        Log($"delete, and create again on {Names(nodes)}");
        return Database.CommandAsync(admin.Create(nodes, "--no-wait"));
    }

    private async Task CheckAndWriteAsync()
    {
        await _oracle.CheckServiceAsync();
        HashSet<LabHost> repaired = [];
        JsonElement status;
        while (
            !admin.IsSettled(
                status = await Database.UntilAsync(
                    now => admin.IsSettled(now) || Held(now) is not null,
                    "settled or held"
                )
            )
        )
        {
            var node = Held(status)!;
            repaired.Add(node);
            await RepairAsync(node);
        }

        Safety.Check(() => Assert.Equal("", Names(admin.Members.Where(_oracle.IsStranded))));
        _primary = lab[status.Text("primary")];
        await _oracle.WriteAsync();

        LabHost? Held(JsonElement now) =>
            admin
                .Members.Except(repaired)
                .FirstOrDefault(node => HasProblem(now, node, node == _foreign ? "Move it away" : "database reinit"));
    }

    private async Task RepairAsync(LabHost node)
    {
        if (node == _foreign)
        {
            Log($"{node.Name} has a foreign directory: move it away");
            await node.ShellAsync($"mv {Data} {Data}.away; rm -rf {Data}.away");
            _foreign = null;
            return;
        }

        Log($"{node.Name} is held: reinit");
        Assert.True(_oracle.HasForked, $"{node.Name} is held, although all copies share one history.");
        await _oracle.CheckHeldAsync(node);
        await admin.ReinitAsync(node);
        _oracle.Stored.Remove(node);
    }

    private static bool HasProblem(JsonElement status, LabHost node, string text) =>
        status
            .Members()
            .Any(member =>
                member.Text("node") == node.Name
                && member.TryGetProperty("problem", out var problem)
                && problem.GetString()?.Contains(text, StringComparison.Ordinal) == true
            );

    private static bool AwaitsForce(JsonElement status) =>
        status
            .Members()
            .All(member =>
                member.Text("state") is "standby" or "stopped" && !member.Flag("isStale") && !member.Flag("canTakeOver")
            ) && status.GetProperty("problems").ToString().Contains("--force", StringComparison.Ordinal);

    private T Pick<T>(T[] options) => options[random.Next(options.Length)];

    private LabHost[] Shuffled(LabHost[] nodes)
    {
        LabHost[] copy = [.. nodes];
        random.Shuffle(copy);
        return copy;
    }

    private void Log(string text) => output.WriteLine($"{_clock.Elapsed.TotalSeconds, 5:0.0} s  {text}");
}

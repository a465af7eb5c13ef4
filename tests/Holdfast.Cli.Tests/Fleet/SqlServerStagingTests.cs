using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Cli.Tests.Fleet;

/// <summary>What the clients do with the staging directory. A script stands in for sqlcmd, so no T-SQL runs.</summary>
[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class SqlServerStagingTests(FleetSite site) : IClassFixture<FleetSite>
{
    private const string Log = "holdfast-2027-01-01T100000Z-0000000A.trn";
    private const string Full = "holdfast-2027-01-01T110000Z-0000000B.bak";
    private const string Answer = $"printf '%s\\n' 'restore -- {Full}' 'keep {Full}' 'staged yes'";

    [Theory, ClientData("holdfast"), ClientData("powershell")]
    public async Task A_superseded_file_leaves_only_after_a_snapshot_has_it(string client)
    {
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: true);
        var job = JobOf(machine);
        await FailsAsync(machine, job, $"echo log >{Log}; echo 'Msg 3013'", "Msg 3013");
        await FailsAsync(machine, job, Answer, "must run on this machine");
        Install(machine, $"echo full >{Full}; {Answer}");

        // Only the link is saved, so this snapshot is incomplete.
        var link = File.CreateSymbolicLink(machine.Temp["link"], machine.Data).FullName;
        Assert.Equal(FleetRunState.Incomplete, (await machine.BackUpAsync(job with { Paths = [link] })).State);
        var snapshot = await machine.CompletedAsync(await machine.BackUpAsync(job));

        Assert.Equal(["file", Full, "restore.sql"], Names(machine.Data));
        Assert.StartsWith($"DECLARE @files nvarchar(max) = N'\n{Full}\n';", File.ReadAllText(machine.Temp["input"]));
        (await machine.RunAsync("restore", snapshot, machine.Temp["back"])).Succeeded();
        Assert.Equal(["file", Log, Full, "restore.sql"], Names(machine.Temp["back"] + machine.Data));
        await FailsAsync(machine, job with { Name = "other" }, Answer, "belongs to another job");
    }

    [Theory, ClientData("holdfast"), ClientData("powershell")]
    public async Task A_machine_must_allow_commands(string client)
    {
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: false);

        await FailsAsync(machine, JobOf(machine), Answer, "does not allow");
    }

    private static FleetJob JobOf(TestMachine machine)
    {
        File.WriteAllText(machine.Temp["login"], "backup\ntwo words\n");
        Dictionary<string, string> settings = new() { ["database"] = "shop", ["login-file"] = machine.Temp["login"] };
        return machine.Job() with { Kind = SqlServerSource.FleetKind, SqlServer = settings };
    }

    private static async Task FailsAsync(TestMachine machine, FleetJob job, string sqlcmd, string reason)
    {
        Install(machine, sqlcmd);
        var run = await machine.BackUpAsync(job);
        Assert.Equal((FleetRunState.Failed, null), (run.State, run.Snapshot));
        Assert.Contains(reason, run.Reason);
    }

    private static void Install(TestMachine machine, string body)
    {
        var path = Path.Join(machine.Temp.CreateSubdirectory("bin").FullName, "sqlcmd");
        var script = $"""
            #!/bin/sh -e
            [ "$1 $SQLCMDUSER $SQLCMDPASSWORD" = '-b backup two words' ]
            cd '{machine.Data}'
            while [ $# -gt 0 ]; do
              case $1 in -i) cp "$2" ../input ;; -o) exec >"$2" ;; esac
              shift
            done
            {body}
            """;
        File.WriteAllText(path, script);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private static IEnumerable<string> Names(string directory) =>
        new DirectoryInfo(directory).GetFiles().Select(file => file.Name).Order(StringComparer.Ordinal);
}

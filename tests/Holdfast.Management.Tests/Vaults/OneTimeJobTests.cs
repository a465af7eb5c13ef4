using System.Text.Json;
using Holdfast.Agent.Declarations;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Jobs;

namespace Holdfast.Management.Tests.Vaults;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class OneTimeJobTests
{
    private const string Access = "--vault /v --password-file /p";
    private static readonly JobVault Vault = new("/v", "/p");
    private static readonly RestoreJob Restore = new(Vault, "/t", "latest", ["/a"], Overwrite: false);

    [Fact]
    public void The_worker_reads_the_options_that_were_declared()
    {
        var time = DateTimeOffset.UnixEpoch.AddTicks(1234567).ToOffset(TimeSpan.FromHours(2));
        var database = new DatabaseWanted(
            "no",
            "7",
            time,
            Timeline: 2,
            Base: "1e3",
            Tables: [],
            ReplaceSource: true,
            UntilSnapshot: "ab"
        );
        IWritableJob[] jobs =
        [
            Restore with
            {
                Target = "/a: b\n#c",
                Include = ["/x y", "/\"\\\u0085\u2028\ufeff\u007f\t"],
                Overwrite = true,
            },
            new RestoreJob(Vault, "/t", null, [], false, database),
            new RestoreJob(Vault, "/t", null, [], false, new("db", Transaction: 9, Only: "shop", Tables: ["a b"])),
            new CopyJob(Vault, new("/w", "/q", Key: "from-vault"), [], new(["a"], ["films/disk"])),
            new RepairJob(Vault, RepairPart.Snapshots, ["0012"], Forget: true),
            new PruneJob(Vault, new Dictionary<string, string> { ["last"] = "1" }, "host", "h", "7d", "5%"),
            new CheckJob(Vault, "1/7"),
        ];

        foreach (var job in jobs)
            Assert.Equal(
                JsonSerializer.Serialize<object>(job),
                JsonSerializer.Serialize<object>(Declared(job, format: 2))
            );
    }

    [Fact]
    public void Record_format_1_runs_the_newer_kinds_as_commands()
    {
        Assert.Equal(
            $"holdfast restore {Access} --target /t --verify --no-overwrite --include /a -- latest",
            CommandOf(Restore)
        );
        Assert.DoesNotContain("--no-overwrite", CommandOf(Restore with { Overwrite = true }), StringComparison.Ordinal);
        Assert.Equal(
            $"holdfast database restore --target /t {Access} -- shop",
            CommandOf(Restore with { Database = new("shop") })
        );
        Assert.Equal(
            $"holdfast vault copy --from-vault=/w --from-password-file=/q {Access} -- ab",
            CommandOf(new CopyJob(Vault, new("/w", "/q"), ["ab"]))
        );
        Assert.Equal(
            $"holdfast vault seed --from-vault=/w --from-password-file=/q --node=a {Access}",
            CommandOf(new CopyJob(Vault, new("/w", "/q"), [], new(["a"], [])))
        );
        Assert.Equal(
            $"holdfast vault repair snapshots --forget {Access} --apply -- ab",
            CommandOf(new RepairJob(Vault, RepairPart.Snapshots, ["ab"], Forget: true))
        );
        Assert.IsType<CheckJob>(Declared(new CheckJob(Vault, null), format: 1));
    }

    private static string CommandOf(IWritableJob job) =>
        string.Join(' ', Assert.IsType<CommandJob>(Declared(job, format: 1)).Command);

    private static JobOptions Declared(IWritableJob job, int format)
    {
        var read = DeclarationReader.Read(JobDesk.Declare("j", "a", job.ForFormat(format)), "job.yaml", null);
        read.ThrowIfInvalid();
        JobKinds.RequireFormat(read.Roles[0], format);
        return JobKinds.OptionsOf("j", read.Roles[0].Resources[0])!;
    }
}

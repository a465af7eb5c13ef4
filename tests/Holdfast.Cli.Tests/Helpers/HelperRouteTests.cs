using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Holdfast.Agent.Looks;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Tests.Helpers;

/// <summary>The released node routes answer with what the commands print. Each call starts a real helper.</summary>
[Tier(Tier.Quick), Area(Area.Management)]
public sealed class HelperRouteTests : IAsyncLifetime
{
    private static readonly string Sealed = SealedPassword.NewReference();

    private ScratchVault _scratch = null!;
    private string[] _ids = [];

    private LocalHelpers Helpers =>
        new(
            [ProductProgram.FileName, .. ProductProgram.Arguments()],
            _scratch.Folder,
            (names, _) =>
                Task.FromResult(
                    names
                        .Where(name => name == Sealed)
                        .Distinct()
                        .ToImmutableSortedDictionary(name => name, _ => new VaultLogin("", "secret"))
                ),
            TimeProvider.System
        );

    public async Task InitializeAsync()
    {
        _scratch = await ScratchVault.MakeAsync();
        foreach (var name in (string[])["first.txt", "zwölf\n{.txt"])
        {
            _scratch.Write($"data/{name}", name);
            Assert.Equal(0, (await _scratch.RunAsync("backup", _scratch["data"])).Exit);
        }

        _ids = [.. (await SnapshotsAsync()).Select(snapshot => snapshot.Id)];
    }

    public Task DisposeAsync()
    {
        _scratch.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task Listings_equal_the_output_of_their_commands()
    {
        await AssertSameAsync(new(LookKind.Probe), "vault probe");
        await AssertSameAsync(new(LookKind.Snapshots), "snapshots --trash");
        await AssertSameAsync(new(LookKind.Snapshots, Snapshot: "latest"), "snapshots latest");
        await AssertSameAsync(new(LookKind.Databases), "database list");
        await AssertSameAsync(new(LookKind.Keys), "vault key list");
        await AssertSameAsync(new(LookKind.Statistics), "stats");
        await AssertSameAsync(
            new(LookKind.Files, Snapshot: "latest", Path: _scratch["data"]),
            $"ls latest {_scratch["data"]}"
        );
        await AssertSameAsync(new(LookKind.Find, Path: "*.txt"), "find *.txt");
        await AssertSameAsync(
            new(LookKind.Differences, Snapshot: _ids[1], Other: _ids[0]),
            $"diff {_ids[0]} {_ids[1]}"
        );
    }

    [Fact]
    [Slow]
    public async Task Previews_equal_the_dry_runs_of_their_commands_and_change_nothing()
    {
        var before = VaultFiles();
        var (target, password) = (_scratch["out"], _scratch.Write("password", "secret"));

        await AssertSameAsync(
            new(LookKind.RestorePreview, Snapshot: "latest", Target: target, Paths: ["first.txt"]),
            $"restore latest --dry-run --include first.txt --target {target}"
        );
        await AssertSameAsync(
            Preview(new(VaultWorkKind.Forget, new Dictionary<string, string> { ["last"] = "1" })),
            "vault forget --dry-run --keep-last 1"
        );
        await AssertSameAsync(
            Preview(new(VaultWorkKind.Prune, MaxUnused: "0")),
            "vault prune --dry-run --max-unused 0"
        );
        await AssertSameAsync(
            Preview(new(VaultWorkKind.Seed, From: _scratch.Vault, FromPasswordFile: password)),
            $"vault seed --dry-run --from-vault {_scratch.Vault} --from-password-file {password}"
        );
        await AssertSameAsync(Preview(new(VaultWorkKind.RepairIndex)), "vault repair index");
        await AssertSameAsync(Preview(new(VaultWorkKind.RepairSnapshots)), "vault repair snapshots");

        Assert.Equal(before, VaultFiles());
        Assert.False(Path.Exists(target));

        static LookRequest Preview(VaultWork work) => new(LookKind.WorkPreview, Work: work);
        string[] VaultFiles() => [.. Directory.GetFiles(_scratch.Vault, "*", SearchOption.AllDirectories).Order()];
    }

    [Fact]
    public async Task A_damaged_snapshot_fails_the_whole_list_but_not_the_search_for_another()
    {
        File.Delete($"{_scratch.Vault}/snapshots/{_ids[0]}");
        _scratch.Write($"vault/snapshots/{_ids[0]}", "damaged");

        var error = await Assert.ThrowsAsync<HoldfastException>(() => LookAsync(new(LookKind.Snapshots)));
        var other = await LookAsync(new(LookKind.Snapshots, Snapshot: _ids[1]));

        Assert.Equal("look.incomplete", error.Code);
        Assert.Equal(_ids[1], Assert.Single(LookOutput.Read(ListingHelpers.ListSnapshots, other)).Id);
    }

    [Fact]
    public async Task A_snapshot_is_trashed_undeleted_held_and_forgotten()
    {
        var forget = new SnapshotActRequest(SnapshotAct.Forget, _scratch.Vault, Sealed);

        Assert.NotNull((await ChangeOldestAsync(forget with { Delay = TimeSpan.FromDays(7) })).DeleteAfter);
        Assert.Null((await ChangeOldestAsync(forget with { Act = SnapshotAct.BringBack })).DeleteAfter);
        Assert.Equal(_ids[1], (await ChangeOldestAsync(forget)).Id);
        Assert.Equal(
            ["-x"],
            (await ChangeOldestAsync(forget with { Act = SnapshotAct.Tag, Add = ["-x", "hf:hold"] })).Tags
        );
        Assert.Equal(
            "snapshot.held",
            (await Assert.ThrowsAsync<HoldfastException>(() => ChangeOldestAsync(forget))).Code
        );

        async Task<SnapshotLine> ChangeOldestAsync(SnapshotActRequest request)
        {
            await SnapshotActs.HereAsync(
                (await SnapshotsAsync())[0].Id,
                request,
                Helpers,
                view: null!,
                now: default,
                default
            );
            return (await SnapshotsAsync())[0];
        }
    }

    [Fact]
    public async Task A_new_password_opens_the_vault_from_a_file_with_the_same_text()
    {
        const string Password = " with spaces \n";

        await VaultActs.HereAsync(new(VaultAct.AddKey, _scratch.Vault, Sealed, Password), Helpers, default);

        Assert.Equal(
            0,
            (await _scratch.RunAsync("snapshots", "--password-file", _scratch.Write("new", Password))).Exit
        );
    }

    [Fact]
    public async Task A_node_without_a_journal_starts_no_process_to_list_unfinished_recoveries()
    {
        var unusable = new LocalHelpers(
            ["false"],
            _scratch.Folder,
            (_, _) => throw new InvalidOperationException(),
            TimeProvider.System
        );

        var output = await new NodeLook(
            new(LookKind.UnfinishedRecoveries),
            unusable,
            view: null!,
            TimeProvider.System,
            default
        ).RunAsync();

        Assert.Empty(LookOutput.Read(PlanningHelpers.ListUnfinished, output));
    }

    [Fact]
    public async Task A_directory_vault_is_probed_without_a_helper_until_its_config_is_missing()
    {
        var unusable = new LocalHelpers(
            ["false"],
            _scratch.Folder,
            (_, _) => throw new InvalidOperationException(),
            TimeProvider.System
        );
        var probe = new NodeLook(new(LookKind.Probe, _scratch.Vault), unusable, null!, TimeProvider.System, default);

        Assert.Contains("is reachable", Encoding.UTF8.GetString(await probe.RunAsync()), StringComparison.Ordinal);
        File.Delete(Path.Join(_scratch.Vault, "config"));
        await Assert.ThrowsAsync<InvalidOperationException>(probe.RunAsync);
    }

    // Times and progress lines differ between two runs.
    private static string[] Normalize(string output) =>
        [
            .. output
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Where(line => !line.StartsWith("{\"message_type\":\"status\"", StringComparison.Ordinal))
                .Select(line => Regex.Replace(JsonNode.Parse(line)!.ToJsonString(), "\"seconds_elapsed\":[^,]*", "")),
        ];

    private async Task<SnapshotLine[]> SnapshotsAsync() =>
        LookOutput.Read(
            ListingHelpers.ListSnapshots,
            Encoding.UTF8.GetBytes((await _scratch.RunAsync("snapshots", "--trash", "--json")).Out)
        );

    private Task<byte[]> LookAsync(LookRequest look) =>
        new NodeLook(
            look with
            {
                Vault = _scratch.Vault,
                PasswordFile = Sealed,
            },
            Helpers,
            view: null!,
            TimeProvider.System,
            default
        ).RunAsync();

    private async Task AssertSameAsync(LookRequest look, string command)
    {
        var printed = await _scratch.RunAsync([.. command.Split(' '), "--json"]);

        Assert.True(printed is { Exit: 0, Out.Length: > 0 }, printed.Error);
        Assert.Equal(Normalize(printed.Out), Normalize(Encoding.UTF8.GetString(await LookAsync(look))));
    }
}

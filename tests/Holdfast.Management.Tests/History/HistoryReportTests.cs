using System.Collections.Immutable;
using Holdfast.Agent.Operations;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.History;
using Holdfast.Management.Api;
using Holdfast.Management.History;
using Holdfast.Management.Repository.Tables;

namespace Holdfast.Management.Tests.History;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class HistoryReportTests
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_new_file_is_a_loss_only_in_place_of_one_that_was_in_use()
    {
        FileUse old = new("1.1", Noon, null);
        FileUse fresh = new("1.2", Noon.AddDays(1), null);

        Assert.NotNull(old.DescribeReplacement(fresh, "/history.db", "a"));
        Assert.Null(old.DescribeReplacement(old with { Epoch = "1.2" }, "/history.db", "a"));
        Assert.Null((old with { Until = Noon }).DescribeReplacement(fresh, "/history.db", "a"));
    }

    [Fact]
    public void One_member_gets_no_warning()
    {
        var status = HistoryReport.Of(Facts(Healthy("b"), Healthy("w") with { IsMember = false }));

        Assert.Equal((null, true), (status.Redundant, status.Complete));
        Assert.Empty(status.Warnings);
    }

    [Theory]
    [InlineData(null, null, false, "History is not redundant: it is stored only on node b.")]
    [InlineData("db", false, false, "History is not redundant: database role db has no synchronous standby.")]
    [InlineData("db", true, true, null)]
    public void Only_a_database_with_a_standby_is_redundant(
        string? database,
        bool? standby,
        bool redundant,
        string? warning
    )
    {
        var status = HistoryReport.Of(
            Facts(Healthy("a"), Healthy("b")) with
            {
                Database = database,
                HasStandby = standby,
            }
        );

        Assert.Equal((redundant, warning), (status.Redundant, status.Warnings.SingleOrDefault()?.Sentence));
    }

    [Fact]
    public void A_lost_owner_is_named_with_the_period_of_its_file_and_its_journal()
    {
        var lost = new NodeHistory("a", IsMember: true, IsUp: false) { FileUse = new("1.1", Noon, Noon.AddHours(2)) };

        var status = HistoryReport.Of(Facts(lost, Healthy("b")));

        Assert.Equal(
            [
                new("file", "a", Noon, Noon.AddHours(2), "Node a is down."),
                new HistoryGap("journal", "a", null, null, "Node a is down."),
            ],
            status.Missing
        );
        Assert.Contains(
            "History is incomplete: the history from 2026-11-01 12:00:00 UTC to 2026-11-01 14:00:00 UTC is in the SQLite file on node a. Node a is down.",
            status.Warnings.Select(warning => warning.Sentence)
        );
    }

    [Theory]
    [InlineData("1.1", false)]
    [InlineData("1.5", true)]
    public void The_file_of_a_node_that_is_down_is_missing_only_if_it_was_used_after_its_import(
        string used,
        bool missing
    )
    {
        var down = Healthy("a") with { IsUp = false, FileUse = new(used, Noon, Noon) };

        Assert.Equal(missing, HistoryReport.Of(Facts(down, Healthy("b"))).Missing.Any(gap => gap.Source == "file"));
    }

    [Fact]
    public void History_that_is_being_copied_is_incomplete_without_a_warning()
    {
        var facts = Facts(Healthy("a") with { IsFileChecked = false }, Healthy("b") with { Journal = null });

        var status = HistoryReport.Of(facts with { Database = "db", HasStandby = true, Former = [("old", null)] });

        Assert.Equal(["database", "file", "journal"], status.Missing.Select(gap => gap.Source));
        Assert.Empty(status.Warnings);
    }

    [Fact]
    public void A_lost_file_makes_the_history_incomplete()
    {
        EventRow loss = new(1, Noon, "a", FileImporter.FileLost, null, null, null, "The file is gone.", null);

        var status = HistoryReport.Of(Facts(Healthy("b")) with { Losses = [loss] });

        Assert.False(status.Complete);
        Assert.EndsWith("The file is gone.", Assert.Single(status.Warnings).Sentence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1.1", false, null)]
    [InlineData("1.5", false, "its SQLite history from 2026-11-01 12:00:00 UTC to 2026-11-01 13:00:00 UTC.")]
    [InlineData("1.1", true, "anything that it recorded since 2026-11-01 12:00:00 UTC.")]
    public void An_evicted_node_loses_what_was_not_copied(string used, bool wasDown, string? loss)
    {
        var history = new EvictedHistory(
            new Dictionary<string, FileUse> { ["a"] = new(used, Noon, Noon.AddHours(1)) },
            wasDown ? ["a"] : [],
            new Dictionary<string, ImportRow> { ["a"] = Healthy("a").Import! },
            new Dictionary<string, DateTimeOffset> { ["a"] = Noon }
        );

        Assert.Empty(history.Find(["a", "b"], Noon));
        Assert.Equal(
            loss is null ? null : $"The history is incomplete because node a was evicted. Missing: {loss}",
            Assert.Single(history.Find(["b"], Noon)).Loss?.Message
        );
    }

    [Fact]
    public void An_eviction_is_recorded_once_unless_the_node_has_returned_since()
    {
        var collected = new Dictionary<string, DateTimeOffset> { ["a"] = Noon };
        var history = new EvictedHistory(
            new Dictionary<string, FileUse>(),
            ["a"],
            new Dictionary<string, ImportRow>(),
            collected
        );

        var retried = history with { Recorded = [history.Find([], Noon.AddHours(1)).Single().Loss!] };

        Assert.Equal(("a", null), Assert.Single(retried.Find([], Noon.AddHours(2))));
        collected["a"] = Noon.AddHours(3);
        Assert.NotNull(Assert.Single(retried.Find([], Noon.AddHours(4))).Loss);
    }

    [Fact]
    public void A_new_owner_ends_the_use_of_the_previous_file()
    {
        var first = FileUse.Update(ImmutableSortedDictionary<string, FileUse>.Empty, "a", new("1.1", Noon, null), Noon);
        var second = FileUse.Update(first, "b", new("1.2", Noon.AddHours(1), null), Noon.AddHours(1));
        var moved = FileUse.Update(second, "b", null, Noon.AddHours(2));

        Assert.Equal(second, FileUse.Update(second, "b", second["b"], Noon.AddHours(5)));
        Assert.Equal([Noon.AddHours(1), Noon.AddHours(2)], moved.Values.Select(use => use.Until));
    }

    [Theory]
    [InlineData("current", DesiredState.Offline, true)]
    [InlineData("next", DesiredState.Online, true)]
    [InlineData("former", DesiredState.Online, true)]
    [InlineData("former", DesiredState.Offline, false)]
    [InlineData("other", DesiredState.Online, false)]
    public void A_role_that_holds_history_cannot_be_deleted(string role, DesiredState desired, bool refused)
    {
        var location = HistoryLocation.Default.SwitchedTo("former").SwitchedTo("current") with { Target = "next" };

        var error = Record.Exception(() => HistoryGuard.RequireUnused(location, new RoleName(role), desired));

        Assert.Equal(refused ? "role.holds-history" : null, (error as HoldfastException)?.Code);
    }

    [Fact]
    public void A_move_needs_exactly_one_target_and_no_external_database()
    {
        static string CodeOf(HistoryMoveRequest request, bool external = false) =>
            Assert.Throws<HoldfastException>(() => HistoryMoveOperations.TargetOf(request, external)).Code;

        Assert.Equal("history", HistoryMoveOperations.TargetOf(new(Nodes: ["a", "b"]), isExternal: false));
        Assert.Equal("history.move-invalid", CodeOf(new()));
        Assert.Equal("history.move-invalid", CodeOf(new("db", Local: true)));
        Assert.Equal("history.move-invalid", CodeOf(new("db", Port: 5433)));
        Assert.Equal("history.external", CodeOf(new("db"), external: true));
    }

    private static HistoryFacts Facts(params NodeHistory[] nodes) =>
        new()
        {
            Node = "b",
            Path = "/history.db",
            Nodes = nodes,
        };

    private static NodeHistory Healthy(string name) =>
        new(name, IsMember: true, IsUp: true)
        {
            Journal = new("j.1", 0, Noon, null),
            Import = new(name, "/history.db", "v1", "1.1", Noon),
            IsFileChecked = true,
        };
}

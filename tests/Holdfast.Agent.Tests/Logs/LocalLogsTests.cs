using System.Security.Cryptography;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.LogQueries;
using Holdfast.Agent.Logs;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Planning;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Logs;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class LocalLogsTests : IAsyncLifetime, IDisposable
{
    private const string App = "web.app.log";
    private const int Kept = 256 << 10;
    private static readonly DateTimeOffset Noon = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly LogQuery Web = new("web", 5000);

    private readonly TempDirectory _folder = new("holdfast-logs-");
    private readonly EventJournal _journal = new(
        null,
        NodeClock.Instance,
        TimeProvider.System,
        NullLogger<EventJournal>.Instance
    )
    {
        Node = "a",
    };
    private ClusterView _view = new() { Revision = 1 };
    private string? _sealed = "swordfish\nsecond line";
    private long _boot = 1;
    private LogKeeper _keeper = null!;
    private LocalLogs _logs = null!;

    public Task InitializeAsync()
    {
        RestartAgent();
        return DeclareAsync("A: first-v4lue, WORD: error, S: { secret: one }, URL: 'postgres://me:in-url@db/shop'");
    }

    public async Task DisposeAsync() => await _journal.DisposeAsync();

    public void Dispose()
    {
        _logs.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("xfirst-v4luex", "x${A}x")]
    [InlineData("first-\e[1mv4lue\e[0m\r", "${A}")]
    [InlineData("swordfish, second line", "${S}, ${S}")]
    [InlineData("WORD=error is an error", "WORD=${WORD} is an error")]
    [InlineData("login with in-url failed", "login with ${URL} failed")]
    [InlineData("got in-argument", "got ***masked***")]
    [InlineData("{'user': 'me', 'password': 'a\\' b'}", "{'user': 'me', 'password': ***masked***}")]
    [InlineData("  api_key: unknown", "  api_key: ***masked***")]
    [InlineData("password_file: /etc/key", "password_file: /etc/key")]
    [InlineData("bad token: expired", "bad token: expired")]
    [InlineData("http://web/status: exit status 7", "http://***masked***: exit status 7")]
    [InlineData(@"BEGIN EC PRIVATE KEY-----\nMHcC\n-----END", "BEGIN EC PRIVATE KEY-----***masked***-----END")]
    [InlineData("token=unknown", "token=***masked***")]
    [InlineData(
        "\e]0;title\a\e[2J\r\u009b\u202e\ufdd3\t<b>ü",
        "\\x1b]0;title\\x07\\x1b[2J\\x0d\\x9b\\u202e\\ufdd3\t<b>ü"
    )]
    public async Task A_line_is_plain_text_without_secrets(string printed, string shown)
    {
        Print(App, printed + "\n");

        Assert.Equal([shown], await TextsAsync(Web));
    }

    [Theory]
    [InlineData("""a\"é&/ b""")]
    [InlineData("""a\"\u00e9&/ b""")]
    [InlineData("""a\"é\u0026/ b""")]
    [InlineData("a%22%C3%A9%26%2F%20b")]
    [InlineData("a%22%C3%A9%26/%20b")]
    [InlineData("a%22%C3%A9%26%2F+b")]
    public async Task A_secret_is_masked_in_json_and_in_a_url(string printed)
    {
        await DeclareAsync("B: 'a\"é&/ b'");
        Print(App, printed + "\n");

        Assert.Equal(["${B}"], await TextsAsync(Web));
    }

    [Fact]
    public async Task An_unknown_private_key_is_masked_and_a_snapshot_id_is_not()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var id = RandomNumberGenerator.GetHexString(64, lowercase: true);
        Print(App, $"{id}\n{key.ExportPkcs8PrivateKeyPem()}\n");

        Assert.Equal(
            [id, "-----BEGIN PRIVATE KEY-----", "***masked***", "***masked***"],
            (await TextsAsync(Web)).Take(4)
        );
    }

    [Fact]
    public async Task A_secret_stays_masked_after_it_is_replaced_and_after_its_role_is_deleted()
    {
        Print(App, "first-v4lue swordfish other-v4lue\n");
        await DeclareAsync("B: other-v4lue");
        _view = new() { Revision = 2 };
        RestartAgent();

        Assert.Equal(["${A} ${S} ${B}"], await TextsAsync(Web));
        Assert.DoesNotMatch("v4lue|swordfish", await File.ReadAllTextAsync(_folder["masks"]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_log_whose_secrets_are_unknown_is_withheld(bool isFileDamaged)
    {
        if (isFileDamaged)
            await File.WriteAllTextAsync(_folder["masks"], "{");
        else
            _sealed = null;
        RestartAgent();

        Assert.Equal("logs.withheld", (await Assert.ThrowsAsync<HoldfastException>(() => ReadAsync(Web))).Code);
    }

    [Fact]
    public async Task No_cut_shows_a_part_of_a_secret()
    {
        _keeper.AppendOutput("web/app", "rst-v4lue".PadRight(4091) + "\nlast", output => output);
        Print(
            App,
            new string('.', LogMask.MaxLineLength - 8) + "first-v4lue" + new string('.', 200_000) + "\nhalf first-v4"
        );
        var before = await ReadAsync(Web);
        Assert.Empty(await TextsAsync(Web with { After = before.Positions }));
        Print(App, "lue\n");

        Assert.Equal(4, before.Lines.Count);
        Assert.EndsWith("${A}....… [cut]", before.Lines[0].Text, StringComparison.Ordinal);
        Assert.All(before.Lines, line => Assert.DoesNotContain("v4", line.Text, StringComparison.Ordinal));
        Assert.Equal(["half ${A}"], await TextsAsync(Web with { After = before.Positions }));
    }

    [Fact]
    public async Task Sources_are_merged_by_the_times_that_an_earlier_agent_recorded()
    {
        Print(App, "1\n\n2\n", minute: 1);
        Print("web@a.db.log", "3\n", minute: 2);
        Print("web-2.app.log", "of another role\n", minute: 2);
        Print(App, "4", minute: 3);
        RestartAgent();

        Assert.Equal(["1", "", "2", "3", "4"], await TextsAsync(Web));
        Assert.Equal(["3", "4"], await TextsAsync(Web with { Since = Noon.AddMinutes(2) }));
        Assert.Equal(["2", "3"], await TextsAsync(Web with { Until = Noon.AddMinutes(2), Limit = 2 }));
        Assert.Equal(["3"], await TextsAsync(Web with { Sources = ["db"] }));
        Assert.True((await ReadAsync(Web with { Limit = 4 })).Truncated);
        Assert.False((await ReadAsync(Web with { Limit = 5 })).Truncated);
        Assert.DoesNotContain((await ReadAsync(Web)).Lines, line => line.Estimated);
    }

    [Fact]
    public async Task The_files_of_earlier_releases_are_read_and_masked()
    {
        await File.WriteAllBytesAsync(_folder[App], [.. "first-v4lue "u8, 0xff, 10]);
        await File.WriteAllTextAsync(
            _folder["web.log"],
            "2026-03-01T12:00:00Z r1#1 first-v4lue\ncontinued\n2026-03-01T12:01:00Z r2#1 two\n"
        );
        RestartAgent();

        Assert.Equal(
            [("${A}", false), ("continued", true), ("two", false), ("${A} \ufffd", true)],
            (await ReadAsync(Web)).Lines.Select(line => (line.Text, line.Estimated))
        );
        Assert.Equal(Noon, Assert.Single((await ReadAsync(Web with { Run = "r1" })).Lines).At);
    }

    [Fact]
    public async Task A_follower_gets_each_line_once_across_rotations_and_agent_restarts()
    {
        var page = await ReadAsync(Web);
        for (var round = 0; round < 12; round++)
        {
            var lines = Enumerable.Range(0, 500).Select(number => $"{round} {number}".PadRight(number, '.')).ToList();
            Print(App, string.Join('\n', lines) + "\n", minute: round);
            _journal.Add("role.online", $"event {round}", "web");
            RestartAgent();

            page = await ReadAsync(Web with { After = LogCursor.TryParse(LogCursor.Format(page.Positions)) });

            Assert.Equal([.. lines, $"event {round}"], page.Lines.Select(line => line.Text));
            Assert.Equal((Noon.AddMinutes(round), false), (page.Lines[0].At, page.Truncated));
            Assert.InRange(new FileInfo(_folder[App]).Length, 1, 2 * Kept);
        }

        Print(App, string.Concat(Enumerable.Repeat(new string('.', 1023) + "\n", 600)), minute: 20);
        Assert.True((await ReadAsync(Web with { After = page.Positions })).Truncated);
    }

    [Theory]
    [InlineData("kept\n", 1, new[] { "next" })] // A power cut.
    [InlineData("anew\n", 3, new[] { "anew", "next" })] // An administrator emptied the file.
    public async Task A_follower_continues_after_a_file_has_shrunk(string content, int minute, string[] expected)
    {
        Print(App, "kept\n", minute: 1);
        Print(App, "lost\n", minute: 2);
        var before = await ReadAsync(Web);
        File.Delete(_folder[App]);
        Print(App, content, minute);
        Print(App, "next\n", minute: 4);

        Assert.Equal(expected, await TextsAsync(Web with { After = before.Positions }));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(10)]
    public async Task A_power_cut_that_also_takes_marks_repeats_no_line_and_shows_no_zeros(int zeros)
    {
        var before = await CutPowerAsync(zeros);

        Assert.Equal(["kept"], await TextsAsync(Web));
        Print(App, "next\n", minute: 4);
        Assert.Equal(["next"], await TextsAsync(Web with { After = before.Positions }));
    }

    [Theory]
    [InlineData("2", true)]
    [InlineData("longer than what was lost", false)]
    [InlineData("longer than what was lost", true)]
    public async Task A_follower_that_returns_late_after_a_power_cut_gets_each_new_line_once(string line, bool restarts)
    {
        var before = await CutPowerAsync();
        Print(App, $"1\n{line}\n", minute: 4);
        if (restarts)
            RestartAgent();

        var page = await ReadAsync(Web with { After = before.Positions });

        Assert.Equal(["1", line], page.Lines.Select(one => one.Text));
        Assert.Empty(await TextsAsync(Web with { After = page.Positions }));
    }

    [Fact]
    public async Task A_log_is_rotated_and_read_although_its_index_cannot_be_written()
    {
        await File.WriteAllTextAsync(_folder[".times"], "not a directory");
        Print(App, new string('\n', 3 * Kept) + "last\n");

        Assert.Equal(["last"], await TextsAsync(Web with { Limit = 1 }));
        Assert.InRange(new FileInfo(_folder[App]).Length, 1, Kept);
    }

    [Fact]
    public void The_index_is_bounded_and_keeps_the_time_before_a_pause()
    {
        var index = new LogIndex(_folder[App]);
        for (var line = 1; line < 86_400; line++)
            index.Observe(line, Noon.AddSeconds(line).AddHours(line > 101 ? 1 : 0), isEstimate: false);
        index.Save();

        Assert.Equal(Noon.AddSeconds(101), new LogIndex(_folder[App]).TimeOf(101).At);
        Assert.InRange(new FileInfo(_folder[$".times/{App}.idx"]).Length, 1, 200_000);
        Assert.InRange(index.TimeOf(3600).At, Noon.AddMinutes(120), Noon.AddMinutes(121));
    }

    [Fact]
    public async Task A_failure_shows_the_resource_that_failed_and_not_a_busier_one()
    {
        Print(App, "the cause\n", minute: 1);
        Print("web.db.log", "1\n2\n3\n", minute: 2);
        _keeper.AppendOutput("web/app", "probe 1\nprobe 2\n", output => output);
        _journal.Add("resource.failed", "app failed.", "web", "app");

        Assert.Equal(["the cause", "probe 2"], await TextsAsync(Web with { OfFailure = true, Limit = 1 }));
    }

    private async Task<LogExcerpt> CutPowerAsync(int zeros = 0)
    {
        Print(App, "kept\n", minute: 1);
        var marks = await File.ReadAllBytesAsync(_folder[$".times/{App}.idx"]);
        Print(App, "lost line\n", minute: 2);
        var before = await ReadAsync(Web);
        await File.WriteAllTextAsync(_folder[App], "kept\n" + new string('\0', zeros));
        await File.WriteAllBytesAsync(_folder[$".times/{App}.idx"], marks);
        _boot++;
        RestartAgent();
        return before;
    }

    private void RestartAgent()
    {
        _logs?.Dispose();
        _keeper = new(_folder.Path, TimeProvider.System, NullLogger.Instance, Kept) { Boot = _boot };
        _keeper.Look();
        var masks = new LogMasks(_folder["masks"], (_, _) =>
            Task.FromResult<string?>(_sealed ?? throw new IOException("No key."))
        );
        _logs = new(_keeper, masks, _journal, () => _view, isInstalled: false, TimeProvider.System);
    }

    private Task DeclareAsync(string variables)
    {
        var yaml =
            $$"""roles: { web: { resources: { app: { type: process, command: [app, --password=in-argument, 'http://web/status'], environment: { {{variables}} } } } } }""";
        var role = Assert.Single(DeclarationReader.Read(yaml, "web.yaml", null).Roles);
        _view = _view with { Roles = _view.Roles.SetItem(role.Name, new(role, 1)) };
        return _logs.RememberSecretsAsync(_view, CancellationToken.None);
    }

    private void Print(string file, string text, int minute = 0)
    {
        File.AppendAllText(_folder[file], text);
        File.SetLastWriteTimeUtc(_folder[file], Noon.AddMinutes(minute).UtcDateTime);
        _keeper.Look();
    }

    private Task<LogExcerpt> ReadAsync(LogQuery query) => _logs.ReadAsync(query, CancellationToken.None);

    private async Task<IEnumerable<string>> TextsAsync(LogQuery query) =>
        (await ReadAsync(query)).Lines.Select(line => line.Text);
}

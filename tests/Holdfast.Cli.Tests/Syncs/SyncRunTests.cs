using System.Text.Json;
using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncRunTests : IDisposable
{
    private readonly TempDirectory _work = new("hf-sync-");

    public SyncRunTests() => Directory.CreateDirectory(A);

    private string A => Path.Join(_work.Path, "a");

    private string B => Path.Join(_work.Path, "b");

    public void Dispose() => _work.Dispose();

    [Theory]
    [InlineData("run A B --two-way --delete", 2, "usage.conflicting-options")]
    [InlineData("run A B --two-way --newer-only", 2, "usage.conflicting-options")]
    [InlineData("run A B --delete --newer-only", 2, "usage.conflicting-options")]
    [InlineData("run A B --watch --dry-run", 2, "usage.conflicting-options")]
    [InlineData("run A B --lock", 2, "usage.lock")]
    [InlineData("run A B --keep-days -1", 2, "usage.keep-days")]
    [InlineData("run A B -e *.tmp", 2, "usage.no-remote-folder")]
    [InlineData("run A/file B --two-way", 2, "sync.not-a-directory")]
    [InlineData("run A/file/ B", 2, "sync.not-a-directory")]
    [InlineData("run A/file A", 2, "sync.overlapping-roots")]
    [InlineData("run A/file B/name", 3, "sync.folder-not-found")]
    [InlineData("run A B --max-percent 101", 2, "usage.max-percent")]
    [InlineData("run A B --max-deletions 0", 2, "usage.max-deletions")]
    [InlineData("run A B --keep-size 50", 2, "usage.keep-size")]
    [InlineData("run -P A B", 2, "usage.trailing-slash")]
    [InlineData("run -a --two-way A B", 2, "usage.trailing-slash")]
    [InlineData("run -avhc A/ B", 2, "usage.unknown-option")]
    [InlineData("run -a -h --link-dest=x A/ B", 2, "usage.unknown-option")]
    [InlineData("run A/ B --delete=yes", 2, "usage.unknown-argument")]
    [InlineData("run A/ B --verbose=2", 2, "usage.unknown-argument")]
    [InlineData("run -a --delete A/ A/file B", 2, "usage.conflicting-options")]
    [InlineData("run -a --watch A A/file B", 2, "usage.conflicting-options")]
    [InlineData("run -rt --two-way A/ B", 2, "usage.conflicting-options")]
    [InlineData("run --delete-after --two-way A/ B", 2, "usage.conflicting-options")]
    [InlineData("run -a A A/inside", 2, "sync.overlapping-roots")]
    [InlineData("run -avc A/ B", 2, "usage.unknown-option")]
    [InlineData("run -a --inplace A/ B", 2, "usage.unknown-option")]
    [InlineData("run A/ B -f :_.rsync-filter", 2, "pattern.rule")]
    [InlineData("run A/ B -f exclude,C_x", 2, "pattern.rule")]
    [InlineData("run A/ B --include [a", 2, "pattern.rule")]
    [InlineData("run A/ B --exclude-from A/missing", 2, "pattern.file")]
    [InlineData("run A/ B --two-way -f P_x", 2, "usage.conflicting-options")]
    [InlineData("run A/ B --two-way --no-perms", 2, "usage.conflicting-options")]
    [InlineData("run A/ B --delete --files-from A/file", 2, "usage.conflicting-options")]
    [InlineData("run A/ B --chown no-such-user", 2, "usage.chown")]
    [InlineData("run A/ host:b --chown root", 2, "usage.chown")]
    [InlineData("run A/missing B", 3, "sync.folder-not-found")]
    [InlineData("run A B/inside", 3, "sync.folder-not-found")]
    [InlineData("run A B/inside --dry-run", 3, "sync.folder-not-found")]
    [InlineData("run A A/inside", 2, "sync.overlapping-roots")]
    [InlineData("run A A/", 2, "sync.overlapping-roots")]
    [InlineData("run A host:b --rsh A/no-ssh", 3, "sync.ssh-missing")]
    [InlineData("undo A file", 3, "sync.version-not-found")]
    [InlineData("undo A ../file", 2, "sync.invalid-path")]
    [InlineData("undo A --last --since 1h", 2, "usage.conflicting-options")]
    public async Task A_mistake_gets_its_error_and_changes_nothing(string line, int exit, string code)
    {
        await File.WriteAllTextAsync(Path.Join(A, "file"), "text");

        var ran = await SyncAsync(line);

        Assert.Contains($"[{code}]", ran.Error, StringComparison.Ordinal);
        Assert.Equal(exit, ran.Exit);
        Assert.Equal(
            [A, Path.Join(A, "file")],
            Directory.GetFileSystemEntries(_work.Path, "*", SearchOption.AllDirectories)
        );
    }

    [Theory]
    [InlineData("run -h", false)]
    [InlineData("run -r -h A/ B", true)]
    [InlineData("run -a A/ B --help", false)]
    [InlineData("run -a -h A/ B", true)]
    [InlineData("run A B --verbose=true", true)]
    [InlineData("run A B -q --stats --bwlimit=0", true)]
    public async Task A_line_shows_the_help_or_copies_the_contents(string line, bool copies)
    {
        await File.WriteAllTextAsync(Path.Join(A, "file"), "text");

        var ran = await SyncAsync(line);

        Assert.Equal((0, "", copies), (ran.Exit, ran.Error, File.Exists(Path.Join(B, "file"))));
    }

    [Fact]
    public async Task An_ambiguous_h_beside_paths_fails_and_copies_nothing()
    {
        await File.WriteAllTextAsync(Path.Join(A, "file"), "text");

        var ran = await SyncAsync("run A B -h");

        Assert.Equal((2, false), (ran.Exit, File.Exists(Path.Join(B, "file"))));
    }

    [Theory]
    [InlineData("--exclude build/", true)]
    [InlineData("--iexclude bUILD/", true)]
    [InlineData("--exclude /build/", false)]
    [InlineData("--exclude build/*", false)]
    [InlineData("--exclude build/ -a", false)]
    public async Task A_directory_pattern_warns_if_it_excludes_a_file(string options, bool warns)
    {
        await ShellAsync("mkdir a/build a/scripts; touch a/build/object a/scripts/build");

        var ran = await SyncAsync($"run A/ B {options}");

        Assert.Equal(warns, ran.Error.Contains($"such as {A}/scripts/build.", StringComparison.Ordinal));
        Assert.Equal(!warns, File.Exists(Path.Join(B, "scripts/build")));
        Assert.False(File.Exists(Path.Join(B, "build/object")));
    }

    [Theory]
    [InlineData("part{1..12}.9b0c1d2e.js", "", 0)]
    [InlineData("part{1..12}.Bx_k-a9Z.js", "", 0)]
    [InlineData("part{1..12}.9b0c1d2e.js", " --keep-days 0", 4)]
    [InlineData("part{1..12}.9b0c1d2e.js", " --keep-size 1M", 4)]
    [InlineData("part{1..12}.9b0c1d2e.js", " --max-percent 50", 4)]
    [InlineData("part1.9b0c1d{10..21}.js", "", 4)]
    [InlineData("part{1..12}.3f2a9c1b.js.locked", "", 4)]
    [InlineData("part{1..12}.20240101.js", "", 4)]
    public async Task Only_a_rebuilt_site_that_can_be_undone_passes_the_brake(string names, string options, int exit)
    {
        await ShellAsync("truncate -s 100K a/part{1..12}.3f2a9c1b.js");
        await SyncAsync("run A B");
        await ShellAsync($"rm -r a; mkdir a; echo new | tee a/{names}");

        var ran = await SyncAsync($"run A B --delete{options}");

        Assert.Equal((exit, exit != 0), (ran.Exit, File.Exists(Path.Join(B, "part1.3f2a9c1b.js"))));
    }

    [Fact]
    public async Task A_build_of_empty_files_does_not_pass_the_brake()
    {
        await ShellAsync("mkdir b; echo old | tee b/part{1..100}.3f2a9c1b.js; touch a/part{1..100}.9b0c1d2e.js");

        var ran = await SyncAsync("run A B --delete");

        Assert.Equal((4, true), (ran.Exit, File.Exists(Path.Join(B, "part1.3f2a9c1b.js"))));
    }

    [Fact]
    public async Task Overwritten_documents_do_not_pass_the_brake_with_a_rebuilt_asset()
    {
        await ShellAsync("mkdir b; echo old | tee b/{1..100}.pdf b/3f2a9c1b.js");
        await ShellAsync("echo newer | tee a/{1..100}.pdf a/9b0c1d2e.js");

        var ran = await SyncAsync("run A B --delete");

        Assert.Equal((4, "old\n"), (ran.Exit, await File.ReadAllTextAsync(Path.Join(B, "1.pdf"))));
    }

    [Fact]
    public async Task Other_photos_with_similar_names_do_not_pass_the_brake()
    {
        await ShellAsync("mkdir b; echo old | tee b/trip-IMG_{1001..1100}.jpg");
        await ShellAsync("echo newer | tee a/trip-IMG_{2001..2100}.jpg");

        var ran = await SyncAsync("run A B --delete");

        Assert.Equal((4, true), (ran.Exit, File.Exists(Path.Join(B, "trip-IMG_1001.jpg"))));
    }

    [Fact]
    public async Task The_pages_of_a_site_pass_the_brake_only_with_a_rebuilt_asset()
    {
        await ShellAsync("mkdir b; echo old | tee b/{1..100}.html b/3f2a9c1b.js; echo newer | tee a/{1..100}.html");
        Assert.Equal(4, (await SyncAsync("run A B --delete")).Exit);

        await ShellAsync("echo newer >a/9b0c1d2e.js");

        Assert.Equal(0, (await SyncAsync("run A B --delete")).Exit);
    }

    // Root writes everywhere, so this needs a process without that capability.
    [Fact]
    public Task A_folder_without_permission_is_refused_before_anything_is_written() =>
        ShellAsync(
            """
            as=(); ((EUID)) || as=(setpriv --bounding-set=-dac_override,-dac_read_search)
            denied() {
              local text=$1; shift
              if "${as[@]}" holdfast sync run "$@" 2>error; then false; fi
              cat error; grep -q "cannot $text.*sync.permission-denied" error
            }
            mkdir -m 555 b; mkdir -m 300 closed
            denied 'write to b' a b
            denied 'create b/new' a b/new
            denied 'write to b' b a --two-way
            denied 'read closed' a closed
            "${as[@]}" holdfast sync run a b --dry-run
            rmdir a b closed
            """
        );

    [Fact]
    public Task An_interrupted_run_says_so_and_the_next_one_finishes() =>
        ShellAsync(
            """
            head -c 8M /dev/urandom >a/large; mkdir a/directory
            holdfast sync run a b --bwlimit 8 2>errors &
            until test -e b/directory; do kill -0 $!; sleep 0.1; done
            kill $!; wait $! || test $? = 130
            grep 'was interrupted' errors
            holdfast sync run a b
            cmp a/large b/large
            """
        );

    [Fact]
    public async Task A_file_that_a_directory_replaced_is_reported_as_kept()
    {
        await ShellAsync("mkdir a/name b; echo text >b/name");

        var ran = await SyncAsync("run A B");

        Assert.EndsWith($"holdfast sync undo {B} --last", ran.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_emptied_source_needs_confirmation_and_can_be_undone()
    {
        await ShellAsync("for i in {1..12}; do echo $i >a/f$i; done");
        await SyncAsync("run A B");
        await ShellAsync("echo second >a/f1");
        await SyncAsync("run A/ B/");
        await ShellAsync("rm a/f*");

        var preview = await SyncAsync("run A B --delete --dry-run");
        var held = await SyncAsync("run A B --delete");
        Assert.Equal(12, Directory.GetFiles(B).Length);
        var confirmed = await SyncAsync("run A B --delete --allow-mass-change");
        await SyncAsync("undo B --last --dry-run");
        Assert.Empty(Directory.GetFiles(B));
        var undone = await SyncAsync("undo B --last");

        Assert.Contains("needs --allow-mass-change", preview.Error, StringComparison.Ordinal);
        Assert.Equal(4, held.Exit);
        Assert.Contains("add --allow-mass-change. [sync.mass-change]", held.Error, StringComparison.Ordinal);
        Assert.Contains("Changes: 12 deleted.", confirmed.Lines);
        Assert.EndsWith($"holdfast sync undo {B} --last", confirmed.Lines[^1], StringComparison.Ordinal);
        Assert.Equal($"Restored 12 files in {B}.", undone.Lines[^1]);
        Assert.Equal("second\n", await File.ReadAllTextAsync(Path.Join(B, "f1")));
        await SyncAsync("undo B f1 --since 1d");
        Assert.Equal("1\n", await File.ReadAllTextAsync(Path.Join(B, "f1")));
    }

    [Fact]
    public async Task Names_are_escaped_in_text_and_exact_in_JSON()
    {
        await ShellAsync(@"touch a/$'x\e[2J\n\xff'");

        var text = await SyncAsync("run A B --dry-run");
        var json = await SyncAsync("run A B --verbose --json");

        Assert.Matches(@"^create +\S+/b/x\\x1b\[2J\\\w+\\xff$", text.Lines[0]);
        var lines = Array.ConvertAll(json.Lines, line => JsonElement.Parse(line));
        Assert.Equal(
            [.. "x\u001b[2J\n"u8, 0xFF],
            lines[0].GetProperty("path").GetProperty("bytes").GetBytesFromBase64()
        );
        Assert.Equal(1, lines[1].GetProperty("totals").GetProperty("created").GetInt32());
    }

    [Fact]
    public async Task A_path_that_cannot_be_synced_fails_the_run_but_not_the_other_files()
    {
        await ShellAsync("mkdir -p b/name; touch a/name a/other b/name/excluded.tmp");

        var ran = await SyncAsync("run A B --exclude *.tmp");

        Assert.Equal(4, ran.Exit);
        Assert.Contains($"{B}/name: ", ran.Error, StringComparison.Ordinal);
        Assert.Contains("[sync.incomplete]", ran.Error, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Join(B, "other")) && File.Exists(Path.Join(B, "name/excluded.tmp")));
    }

    [Fact]
    public async Task A_dry_run_lists_every_path_that_would_fail_and_fails_too()
    {
        await ShellAsync("mkdir -p b/name{1..120}; touch a/name{1..120}");

        var ran = await SyncAsync("run A B --dry-run");

        Assert.Equal((4, 120), (ran.Exit, ran.Error.AsSpan().Count("[sync.type-clash]")));
        Assert.Contains("120 paths would not be synced", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_says_when_it_cannot_use_the_index()
    {
        await SyncAsync("run A B");
        Assert.Empty((await SyncAsync("run A B --dry-run")).Error);
        await ShellAsync("for index in b/.holdfast/sync/*/index.db; do yes | head -c 8K >$index || true; done");

        Assert.Contains("[sync.index-ignored]", (await SyncAsync("run A B --dry-run")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_watch_confirms_only_the_mass_deletion_that_it_finds_at_the_start() =>
        ShellAsync(
            """
            mkdir b; touch a/new{1..20} b/old{1..40}
            holdfast sync run a b --delete --watch --allow-mass-change >log &
            until grep -q Watching log; do kill -0 $!; sleep 0.1; done
            test ! -e b/old1

            # Stopped, so that it sees the deletions together however slow rm is.
            kill -STOP $!; rm a/new*; kill -CONT $!
            until grep -q '^Paused: .*--allow-mass-change' log; do kill -0 $!; sleep 0.1; done
            test -e b/new1
            """
        );

    private Task<string> ShellAsync(string script) => ProductShell.RunAsync(script, _work.Path);

    private Task<Ran> SyncAsync(string line) =>
        CommandLineRun.OfAsync([
            "sync",
            .. line.Split(' ')
                .Select(word =>
                    word[0] switch
                    {
                        'A' => A + word[1..],
                        'B' => B + word[1..],
                        _ => word,
                    }
                ),
        ]);
}

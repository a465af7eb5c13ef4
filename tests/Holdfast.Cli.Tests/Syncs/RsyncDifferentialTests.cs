namespace Holdfast.Cli.Tests.Syncs;

/// <summary>Runs random trees and rules through rsync and Holdfast, and compares the destinations.</summary>
[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class RsyncDifferentialTests
{
    private static readonly string[] Names = ["a", "b", "ab", "a.c", "b.c", "x y", "é", "[a]"];

    private static readonly string[] Patterns =
    [
        .. Names,
        "*",
        "**",
        "***",
        "*.c",
        "a*",
        "?",
        "??",
        "**b",
        "a**",
        "[ab]",
        "[!a]*",
        "[a-b].c",
        "[[:lower:]]",
        @"\[a]",
    ];

    [Fact]
    [Slow]
    public async Task Both_programs_copy_and_delete_the_same_paths()
    {
        List<string> differences = [];
        for (var seed = 1; seed <= (Tier.IsLong ? 600 : 30); seed++)
        {
            using var work = new TempDirectory("hf-rsync-");
            var random = new Random(seed);
            var paths = CreateTrees(work, random);
            var selection = SelectionOptions(work, random, paths);
            string[] rules =
            [
                .. Enumerable.Range(0, random.Next(1, 5)).SelectMany(i => Rule(work[$"rules{i}"], random)),
            ];
            string[] options = ["-a", .. selection, .. rules];

            (await TestProcess.RunAsync("rsync", [.. options, work["source"] + "/", work["theirs"]])).Succeeded();
            var ran = await CommandLineRun.OfAsync([
                "sync",
                "run",
                "--allow-mass-change",
                .. options,
                work["source"] + "/",
                work["ours"],
            ]);

            var (theirs, ours) = (List(work["theirs"]), List(work["ours"]));

            // If a rule excludes a listed path for its kind alone, Holdfast still creates the directories above it.
            var listed = File.Exists(work["list"]) ? await File.ReadAllLinesAsync(work["list"]) : [];
            foreach (var path in listed.Select(line => line.TrimEnd('/')))
            {
                var parents = ours.Except(theirs).Where(one => path.StartsWith(one, StringComparison.Ordinal)).ToList();
                if (parents.Count > 0 && await RsyncCopiesOtherKindAsync(work["source"], path, rules))
                    ours.ExceptWith(parents);
            }

            if (ran.Exit != 0 || !theirs.SetEquals(ours))
            {
                differences.Add(
                    $"Seed {seed}: {string.Join(" | ", options)}\nListed: {string.Join(", ", listed)}\n{ran.Error}"
                        + $"Only rsync: {string.Join(", ", theirs.Except(ours))}\nOnly Holdfast: {string.Join(", ", ours.Except(theirs))}"
                );
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    // Whether rsync would copy a listed directory if it were a file, or a listed file if it were a directory.
    private static async Task<bool> RsyncCopiesOtherKindAsync(string source, string path, string[] rules)
    {
        using var work = new TempDirectory("hf-rsync-");
        var other = Path.Join(work["source"], path);
        Directory.CreateDirectory(Path.GetDirectoryName(other)!);
        if (Directory.Exists(Path.Join(source, path)))
            await File.WriteAllTextAsync(other, "");
        else
            Directory.CreateDirectory(other);
        await File.WriteAllLinesAsync(work["list"], [path]);

        string[] arguments = ["-a", "--files-from", work["list"], .. rules, work["source"], work["target"]];
        (await TestProcess.RunAsync("rsync", arguments)).Succeeded();
        return Path.Exists(Path.Join(work["target"], path));
    }

    // Returns the source's paths. A path has one kind wherever it exists.
    private static List<string> CreateTrees(TempDirectory work, Random random)
    {
        List<string> sourcePaths = [];
        Add("", ["source", "theirs", "ours"], depth: 0);
        return sourcePaths;

        void Add(string path, string[] trees, int depth)
        {
            foreach (var tree in trees)
                Directory.CreateDirectory(Path.Join(work[tree], path));
            foreach (var child in Names.Where(_ => random.Next(depth + 2) == 0).Select(name => Path.Join(path, name)))
            {
                var side = random.Next(4);
                var holders = Array.FindAll(trees, tree => side > 1 || (tree == "source") == (side == 0));
                if (holders.Contains("source"))
                    sourcePaths.Add(child);
                if (depth < 3 && random.Next(2) == 0)
                    Add(child, holders, depth + 1);
                else
                    Array.ForEach(holders, tree =>
                        File.WriteAllText(Path.Join(work[tree], child), tree == "source" ? child : "")
                    );
            }
        }
    }

    private static string[] SelectionOptions(TempDirectory work, Random random, List<string> paths)
    {
        if (random.Next(5) > 0)
            return random.Next(4) > 0 ? ["--delete"] : [];
        var lines = paths
            .Where(_ => random.Next(4) == 0)
            .Select(path =>
                Directory.Exists(Path.Join(work["source"], path)) && random.Next(2) == 0 ? path + "/" : path
            );
        File.WriteAllLines(work["list"], lines);
        return random.Next(2) == 0 ? ["--files-from", work["list"]] : ["-r", $"--files-from={work["list"]}"];
    }

    private static string[] Rule(string file, Random random)
    {
        var pattern =
            Pick("", "", "/") + string.Join('/', random.GetItems(Patterns, random.Next(3) / 2 + 1)) + Pick("", "", "/");
        var rule =
            $"{Pick("-", "+", "P", "R", "H", "S", "protect", "exclude", "-s", "-r", "+!", "exclude,!")} {pattern}";
        var option = Pick("--exclude", "--exclude", "--include", "--filter", "-f", "--exclude-from", "merge");
        File.WriteAllLines(file, ["# comment", "", option == "merge" ? rule : Pick("", "- ", "+ ") + pattern]);
        return option switch
        {
            "--filter" => [$"--filter={rule}"],
            "-f" => [option, rule],
            "--exclude-from" => [option, file],
            "merge" => ["--filter", $"merge {file}"],
            _ => [option, pattern],
        };

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }

    private static HashSet<string> List(string root) =>
        [
            .. Directory
                .EnumerateFileSystemEntries(root, "*", SearchOption.AllDirectories)
                .Where(path => !path.Contains("/.holdfast", StringComparison.Ordinal))
                .Select(path =>
                    Path.GetRelativePath(root, path) + (File.Exists(path) ? $"={new FileInfo(path).Length}" : "/")
                ),
        ];
}

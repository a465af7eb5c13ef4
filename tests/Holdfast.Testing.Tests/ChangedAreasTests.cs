using System.Diagnostics;

namespace Holdfast.Testing.Tests;

/// <summary>The script and the map behind <c>./test --changed</c>.</summary>
[Tier(Tier.Quick), Area(Area.Tooling)]
public sealed class ChangedAreasTests
{
    private static readonly string Root = Path.GetFullPath("../../../../..", AppContext.BaseDirectory);
    private static readonly string[] Generated = ["bin", "obj", "dist", "generated", "node_modules"];

    [Fact]
    public async Task Every_source_directory_belongs_to_an_area_and_every_area_to_some_code()
    {
        var files = DirectoriesWithFiles(Path.Join(Root, "src"))
            .Select(directory => Path.Join(Path.GetRelativePath(Root, directory), "Changed.cs"));

        var areas = (await RunAsync([.. files, "test"])).Succeeded();

        Assert.Equal(Area.All.Order(StringComparer.Ordinal), areas.TrimEnd().Split('\n').Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Every_path_of_the_map_exists()
    {
        var paths = File.ReadLines(Path.Join(Root, "tests/area-map.txt"))
            .Where(line => line.StartsWith(' '))
            .SelectMany(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.All(paths, path => Assert.True(Path.Exists(Path.Join(Root, path.TrimEnd('*'))), path));
    }

    [Theory]
    [InlineData("src/Holdfast.Sync/Index/Deleted.cs", "sync")]
    [InlineData("src/Holdfast.Sync/Scanning/Scanner.cs", "sync sync-shares")]
    [InlineData("src/Holdfast.Agent/Deleted/Deleted.cs", "")]
    [InlineData("src/Holdfast.Volumes/README.md", "")]
    [InlineData("tests/Holdfast.Testing.Tests/WaitTests.cs", "tooling")]
    [InlineData("tests/Holdfast.Volumes.Tests/Support/Shell.cs", "upgrade volume-campaigns volumes")]
    [InlineData("docs/design/a file with spaces.md", "")]
    public async Task A_file_belongs_to_the_nearest_entry_or_to_the_tests_beside_it(string path, string areas) =>
        Assert.Equal(areas, (await RunAsync(path)).Succeeded().TrimEnd().Replace('\n', ' '));

    [Fact]
    public async Task A_package_version_selects_every_area() =>
        Assert.Equal(Area.All.ToHashSet(), await AreasOfAsync("Directory.Packages.props"));

    [Fact]
    public async Task The_lab_selects_the_areas_that_run_in_it() =>
        Assert.Superset(
            await AreasOfAsync("tests/Holdfast.EndToEnd.Tests/."),
            await AreasOfAsync("tests/Holdfast.Lab/Changed.cs")
        );

    [Fact]
    public async Task A_source_directory_without_an_area_is_an_error() =>
        (await RunAsync("src/Holdfast.Agent/obj/New.cs")).FailedWith("src/Holdfast.Agent/obj belongs to no test area");

    private static async Task<HashSet<string>> AreasOfAsync(string path) =>
        [.. (await RunAsync(path)).Succeeded().TrimEnd().Split('\n')];

    private static IEnumerable<string> DirectoriesWithFiles(string parent) =>
        Directory
            .EnumerateDirectories(parent)
            .Where(directory => !Generated.Contains(Path.GetFileName(directory)))
            .SelectMany(directory => DirectoriesWithFiles(directory).Append(directory))
            .Where(directory => Directory.EnumerateFiles(directory).Any());

    private static async Task<ProcessResult> RunAsync(params string[] paths)
    {
        var start = new ProcessStartInfo(Path.Join(Root, "tests/changed-areas")) { RedirectStandardInput = true };
        using var process = TestProcess.Start(start);
        await process.Input.WriteAsync(string.Concat(paths.Select(path => $"{path}\n")));
        process.Input.Close();
        return await process.WaitForExitAsync();
    }
}

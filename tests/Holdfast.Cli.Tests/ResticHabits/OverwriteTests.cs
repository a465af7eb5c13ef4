using System.Text.Json;

namespace Holdfast.Cli.Tests.ResticHabits;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class OverwriteTests : ResticHabitTest
{
    private static readonly DateTime Saved = new(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly string[] Names = ["older", "same", "newer", "resized", "missing"];

    [Theory]
    [InlineData("always", "old old old old old", 0)]
    [InlineData("if-changed", "old new old old old", 1)]
    [InlineData("if-newer", "old new new longer old", 3)]
    [InlineData("never", "new new new longer old", 4)]
    public async Task Each_mode_overwrites_what_restics_does_and_counts_the_rest(
        string mode,
        string contents,
        int skipped
    )
    {
        foreach (var name in Names)
            Write($"data/{name}", "old", 0);
        await SucceedsAsync("backup", Data);
        Write("out/older", "new", -1);
        Write("out/same", "new", 0);
        Write("out/newer", "new", 1);
        Write("out/resized", "longer", 0);

        var ran = await SucceedsAsync(Restore(mode, "--json"));

        Assert.Equal(contents.Split(' '), Names.Select(name => File.ReadAllText(Scratch[$"out/{name}"])));
        Assert.Equal(skipped, JsonElement.Parse(ran.Lines[^1]).GetProperty("files_skipped").GetInt32());
    }

    [Fact]
    public async Task A_skipped_file_is_reported_and_is_neither_verified_nor_linked_to()
    {
        Scratch.Run("ln", "data/a", "data/b");
        Scratch.Run("ln", "-s", "a", "data/link");
        await SucceedsAsync("backup", Data);
        Scratch.Write("out/a", "mine");
        Scratch.Write("out/link", "mine too");

        var ran = await SucceedsAsync(Restore("never", "--verify", "--quiet"));

        Assert.Contains("skipped because they exist: 2", ran.Out, StringComparison.Ordinal);
        Assert.Equal("mine", await File.ReadAllTextAsync(Scratch["out/a"]));
        Assert.Equal("one", await File.ReadAllTextAsync(Scratch["out/b"]));
        Assert.Equal("mine too", await File.ReadAllTextAsync(Scratch["out/link"]));
    }

    [Fact]
    public async Task A_protected_file_in_the_place_of_a_directory_is_kept_and_fails_the_restore()
    {
        Scratch.Write("data/folder/inner", "inner");
        await SucceedsAsync("backup", Data);
        Scratch.Write("out/folder", "mine");

        var ran = await FailsAsync("restore.incomplete", Restore("never"));

        Assert.Contains("--overwrite always", ran.Out + ran.Error, StringComparison.Ordinal);
        Assert.Equal("mine", await File.ReadAllTextAsync(Scratch["out/folder"]));
    }

    private string[] Restore(string mode, params string[] options) =>
        ["restore", $"latest:{Data}", "--target", Scratch["out"], "--overwrite", mode, .. options];

    private void Write(string name, string content, int daysLater) =>
        File.SetLastWriteTimeUtc(Scratch.Write(name, content), Saved.AddDays(daysLater));
}

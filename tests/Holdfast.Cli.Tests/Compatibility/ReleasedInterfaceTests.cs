namespace Holdfast.Cli.Tests.Compatibility;

/// <summary>
/// Compares the build with <c>released-interface.txt</c>. At a release, replace that file with
/// <c>artifacts/interface.txt</c>. Between releases, edit it only to follow the rename of a C# type.
/// </summary>
public sealed class ReleasedInterfaceTests
{
    [Fact]
    public void Nothing_that_was_released_has_been_removed()
    {
        var current = PublicInterface.Describe();
        var artifacts = Directory.CreateDirectory(Path.Combine(Repository.Root, "artifacts"));
        File.WriteAllLines(
            Path.Combine(artifacts.FullName, "interface.txt"),
            current.Select(entry => string.Join(' ', [$"{entry.Key}:", .. entry.Value])).Order(StringComparer.Ordinal)
        );

        var removed = new List<string>();
        foreach (
            var line in File.ReadLines(
                Path.Combine(Repository.Root, "tests/Holdfast.Cli.Tests/Compatibility/released-interface.txt")
            )
        )
        {
            var parts = line.Split(':', 2);
            if (current.TryGetValue(parts[0], out var members))
                removed.AddRange(
                    parts[1]
                        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                        .Except(members)
                        .Select(member => $"{parts[0]}: {member}")
                );
            else
                removed.Add(parts[0]);
        }

        Assert.True(removed.Count == 0, $"Removed since the release:\n{string.Join('\n', removed)}");
    }
}

using Holdfast.Agent.Resources.Names;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class HostsFileTests : IDisposable
{
    private readonly TempDirectory _folder = new("holdfast-hosts-");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task It_is_replaced_whole_and_nothing_is_left_beside_it()
    {
        var path = Path.Combine(_folder.Path, "hosts");
        await File.WriteAllTextAsync(path, "127.0.0.1 localhost\n10.0.0.1 a-name-that-is-longer-than-all-that-follows\n");
        using var before = File.OpenRead(path); // Who reads it meanwhile reads the old one to its end.

        await HostsFile.ReplaceAsync(path, "127.0.0.1 localhost\n", CancellationToken.None);

        Assert.Equal("127.0.0.1 localhost\n", await File.ReadAllTextAsync(path));
        Assert.EndsWith("that-follows\n", await new StreamReader(before).ReadToEndAsync(), StringComparison.Ordinal);
        Assert.Equal([path], Directory.GetFiles(_folder.Path));
    }
}

namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class DevHostsFileTests
{
    private const string Hosts = """
        127.0.0.1 localhost
        # BEGIN holdfast: network names of roles. What is changed between these lines is lost.
        10.0.0.5 web
        # END holdfast

        """;

    [RootFact]
    public async Task A_development_node_leaves_the_names_of_a_real_node_on_its_machine()
    {
        using var directory = new TempDirectory("hfm");
        await File.WriteAllTextAsync(directory["hosts"], Hosts);
        string[] withHosts =
        [
            "--mount",
            "sh",
            "-ec",
            """mount --bind "$0" /etc/hosts; exec "$@" """,
            directory["hosts"],
        ];
        string[] dev = [Path.Join(DevService.Root(), "dist/holdfast"), "dev", "--state", directory["state"]];
        var node = new DevService { Command = listen => new("unshare", [.. withHosts, .. dev, "--listen", listen]) };
        try
        {
            await node.InitializeAsync();
        }
        finally
        {
            await node.DisposeAsync();
        }

        Assert.Equal(Hosts, await File.ReadAllTextAsync(directory["hosts"]));
    }
}

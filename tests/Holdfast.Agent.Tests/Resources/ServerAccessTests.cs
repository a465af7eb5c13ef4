using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Files;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class ServerAccessTests
{
    private const string Vaults = "type: vault-server, path: /srv/v";
    private const string Share = "type: file-share, protocol: smb, path: /srv/d/s, depends-on: [disk, address]";
    private const string Target =
        "type: iscsi-target, iqn: 'iqn.2026-01.test:a', images: /srv/d/a.img, state: /srv/d/s, depends-on: [disk]";
    private const string Vm = "type: virtual-machine, disks: /srv/d/a.img, migration: restart, depends-on: [disk]";
    private const string Recovered = "type: snapshot-vm, snapshot: latest, state: /s, vault: /v, password-file: /p";

    public static TheoryData<string> Servers =>
        [
            $"{Vaults}, address: 10.0.0.7",
            $"{Vaults}, address: 127.0.0.1",
            Share,
            $"{Target}, address: 127.0.0.1",
            $"{Vm}, vnc: '127.0.0.1:5900'",
            $"{Recovered}, vnc: '127.0.0.1:5900'",
        ];

    [Theory]
    [InlineData($"{Vaults}, address: 10.0.0.7", "users")]
    [InlineData($"{Vaults}, address: 10.0.0.7, no-auth: no", "users")]
    [InlineData(Share, "users")]
    [InlineData($"{Vm}, vnc: '127.0.0.1:5900'", "vnc")]
    [InlineData($"{Recovered}, vnc: '127.0.0.1:5900'", "vnc-password-file")]
    [InlineData($"{Recovered}, vnc: '10.0.0.7:5900'", "vnc-password-file")]
    public void A_new_server_that_would_be_open_is_refused(string keys, string missing)
    {
        var problem = Assert.Single(ServerAccess.FindUnprotected(ServerAccess.Complete(null, Role(keys))));

        Assert.EndsWith($".{missing}", problem.Path);
        Assert.Contains("no-auth: yes", problem.Message);
    }

    [Theory]
    [InlineData($"{Vaults}, address: 127.0.0.1", false)]
    [InlineData($"{Target}, address: 127.0.0.1", false)]
    [InlineData($"{Vaults}, address: 10.0.0.7, users: /srv/users", false)]
    [InlineData($"{Vaults}, address: 10.0.0.7, no-auth: yes", true)]
    [InlineData($"{Share}, users: [anna]", false)]
    [InlineData(Vm, false)]
    public void A_new_server_is_open_only_if_it_says_so(string keys, bool isOpen)
    {
        var role = ServerAccess.Complete(null, Role(keys));

        Assert.Empty(ServerAccess.FindUnprotected(role));
        Assert.Equal(isOpen, ServerAccess.IsOpen(role.Resources[^1]));
    }

    [Theory]
    [MemberData(nameof(Servers))]
    public void A_stored_open_server_stays_as_it_is_and_is_named(string keys)
    {
        var stored = Role(keys);
        var kept = ServerAccess.KeepOpen(stored);

        Assert.Equal(stored, ServerAccess.Complete(stored, stored));
        Assert.Equal(kept, ServerAccess.Complete(kept, stored));
        Assert.Empty(ServerAccess.FindUnprotected(stored));
        Assert.Single(ServerAccess.Warnings(stored, stored));
        Assert.Equal((1, 0), (ServerAccess.DescribeOpen([stored]).Count(), ServerAccess.DescribeOpen([kept]).Count()));
        Assert.Equal(DigestOf(stored), DigestOf(kept));
        Assert.NotEqual(DigestOf(stored), DigestOf(ServerAccess.Complete(null, stored)));
    }

    [Theory]
    [InlineData($"{Vaults}, address: 127.0.0.1")]
    [InlineData($"{Vaults}, address: 10.0.0.7, users: /srv/users")]
    [InlineData("type: vault-server, path: /srv/other, address: 10.0.0.7")]
    public void A_change_that_opens_more_is_refused(string stored) =>
        Assert.Single(
            ServerAccess.FindUnprotected(ServerAccess.Complete(Role(stored), Role($"{Vaults}, address: 10.0.0.7")))
        );

    [Fact]
    public void New_files_are_private_and_stored_ones_keep_their_mode()
    {
        var declared = Role("type: files, files: { /etc/a.conf: x }");

        var created = FilesResourceType.WithDefaultMode(null, declared);

        Assert.Equal("0600", FilesResourceType.ModeOf(created.Resources[^1]));
        Assert.Equal(created, FilesResourceType.WithDefaultMode(created, declared));
        Assert.Equal(declared, FilesResourceType.WithDefaultMode(declared, declared));
        Assert.Equal("0644", FilesResourceType.ModeOf(declared.Resources[^1]));
    }

    private static string DigestOf(RoleSpec role) =>
        ResourceDigest.Of(ResourceTypes.Require(role.Resources[^1].Type), role.Resources[^1]);

    private static RoleSpec Role(string keys)
    {
        var yaml = $$"""
            roles:
              r:
                possible-owners: [a]
                resources:
                  disk: { type: disk, device: /dev/sdb, target: /srv/d, fence: lease }
                  address: { type: ip-address, address: 10.0.0.5/24 }
                  it: { {{keys}} }
            """;
        var result = DeclarationReader.Read(yaml, "f", null);
        result.ThrowIfInvalid();
        return result.Roles.Single();
    }
}

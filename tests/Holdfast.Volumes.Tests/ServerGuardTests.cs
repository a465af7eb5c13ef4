using Holdfast.Volumes.Protocol;
using Holdfast.Volumes.Server;

namespace Holdfast.Volumes.Tests;

/// <summary>The server exports <c>disk/export</c>, beside which there is a file that it must not reach.</summary>
[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class ServerGuardTests : IAsyncLifetime
{
    private readonly VolumeServerOptions _options = new([RawClient.Member], _ => { });
    private TestDisk _disk = null!;
    private VolumeServer _server = null!;
    private RawClient _client = null!;

    private string Exported => $"{_disk.Path}/export";

    public async Task InitializeAsync()
    {
        _disk = await TestDisk.CreateAsync();
        await _disk.RunAsync(
            """
            cd disk; mkdir export; printf private > outside; chmod 600 outside
            cd export; touch file; ln -s ../outside link; ln -s .. up; mknod null c 1 3; mkfifo pipe
            """
        );
        _server = VolumeServer.Start(Exported, _options);
        _client = await RawClient.ConnectAsync(_disk, _server, RawClient.Member);
    }

    public async Task DisposeAsync()
    {
        await _client.DisposeAsync();
        await _server.DisposeAsync();
        await _disk.DisposeAsync();
    }

    [RootFact]
    public async Task A_name_is_one_component_inside_its_directory()
    {
        foreach (var name in new[] { "", ".", "..", "../outside", "up/outside", $"{_disk.Path}/outside" })
        {
            foreach (var operation in new[] { Operation.Lookup, Operation.Unlink, Operation.MakeDirectory })
                Assert.Equal(Errno.InvalidArgument, await _client.ErrorOfAsync(new(operation), name));
            Assert.Equal(Errno.InvalidArgument, await _client.ErrorOfAsync(new(Operation.Rename), $"file\0{name}"));
        }

        Assert.Equal(Errno.NameTooLong, await _client.ErrorOfAsync(new(Operation.MakeDirectory), new('x', 256)));
        Assert.Equal("private", PosixFile.TextOf($"{_disk.Path}/outside"));
    }

    [RootFact]
    public async Task A_handle_that_the_server_did_not_issue_is_stale()
    {
        using var root = new PosixFile(_disk.Path, LibC.Directory);
        using var outside = new PosixFile($"{_disk.Path}/outside");
        var unsigned = new ExportedTree(root.Handle, new byte[16]).Identify(outside.Handle);

        Assert.Equal(Errno.Stale, await _client.ErrorOfAsync(new(Operation.Read, unsigned) { Length = 7 }));
        Assert.Equal(Errno.Stale, await _client.ErrorOfAsync(new(Operation.Link) { Other = unsigned }, "inside"));
    }

    [RootFact]
    public async Task The_server_follows_no_symlink_opens_no_special_file_and_crosses_no_mount()
    {
        foreach (var name in new[] { "link", "null", "pipe" })
            Assert.Equal(
                Errno.InvalidArgument,
                await _client.ErrorOfAsync(new(Operation.Write, await _client.LookUpAsync(name)), "x")
            );
        Assert.Equal(
            Errno.NotAFolder,
            await _client.ErrorOfAsync(new(Operation.Lookup, await _client.LookUpAsync("up")), "outside")
        );
        await _client.CallAsync(new(Operation.SetXattr, await _client.LookUpAsync("link")), "trusted.k\0v");
        Assert.Equal("private", await _disk.RunAsync("getfattr -m - disk/outside; cat disk/outside"));

        await _disk.RunAsync("mount --bind disk/outside disk/export/file");
        Assert.Equal(Errno.CrossDevice, await _client.ErrorOfAsync(new(Operation.Lookup), "file"));
    }

    [RootFact]
    public async Task The_state_directory_can_be_neither_found_nor_changed()
    {
        const string Name = VolumeServer.StateDirectory;

        Assert.Equal(Errno.NoSuchFile, await _client.ErrorOfAsync(new(Operation.Lookup), Name));
        Assert.Equal(Errno.NotPermitted, await _client.ErrorOfAsync(new(Operation.Rename), $"{Name}\0visible"));
        Assert.Equal(
            Errno.NotPermitted,
            await _client.ErrorOfAsync(new(Operation.Rename) { Flags = 2 }, $"file\0{Name}")
        );
    }

    [RootFact]
    public async Task A_replay_after_the_grace_period_ends_the_connection_and_changes_nothing()
    {
        var replay = new Request(Operation.Write, await _client.LookUpAsync("file"))
        {
            Options = RequestOptions.Replay,
        };

        await Assert.ThrowsAnyAsync<IOException>(() => _client.CallAsync(replay, "stale"));

        Assert.Equal("", PosixFile.TextOf($"{Exported}/file"));
    }

    [RootFact]
    public async Task Malformed_requests_are_refused_and_the_server_continues()
    {
        Assert.Equal(Errno.NotSupported, await _client.ErrorOfAsync(new((Operation)200)));
        Assert.Equal(Errno.InvalidArgument, await _client.ErrorOfAsync(new(Operation.SetAttributes), "short"));
        Assert.Equal(
            Errno.InvalidArgument,
            await _client.ErrorOfAsync(new(Operation.ReadDirectory) { Length = long.MaxValue })
        );
        await Assert.ThrowsAnyAsync<IOException>(() =>
            _client.CallAsync(new(Operation.Unlink) { Slot = Request.Slots }, "file")
        );

        await using var next = await RawClient.ConnectAsync(_disk, _server, RawClient.Member);
        Assert.Equal(0, await next.ErrorOfAsync(new(Operation.Lookup), "file"));
    }

    [RootFact]
    public async Task Only_a_live_incarnation_is_admitted_and_an_ended_session_cannot_return()
    {
        await using var other = await RawClient.ConnectAsync(
            _disk,
            _server,
            RawClient.Member with
            {
                Incarnation = "0",
            }
        );
        await using var ended = await RawClient.ConnectAsync(_disk, _server, RawClient.Member, new(Guid.NewGuid(), 1));

        Assert.Equal((Admission.NotMember, Admission.Replaced), (other.Welcome.Admission, ended.Welcome.Admission));
        Assert.Equal(0, await _client.ErrorOfAsync(new(Operation.GetAttributes)));
    }

    [RootFact]
    public async Task A_peer_with_another_protocol_version_is_told_this_one()
    {
        await using var stream = RawClient.Dial(_disk, _server, RawClient.Member);

        await stream.WriteAsync((byte[])[.. "HFVOLUME"u8, 2, 0, 0, 0]);

        Assert.Equal(default, await Handshake.ReceiveAsync<Welcome>(stream, default));
        using var newer = new MemoryStream([.. "HFVOLUME"u8, 2, 0, 0, 0]);
        var error = await Assert.ThrowsAsync<InvalidDataException>(() =>
            Handshake.ReceiveAsync<Welcome>(newer, default)
        );
        Assert.Contains("version 2", error.Message, StringComparison.Ordinal);
    }

    [RootFact]
    public async Task A_second_server_a_newer_state_and_another_file_system_are_refused()
    {
        Assert.Equal("shared-volume.cannot-export", CodeOfStart(Exported));

        await _server.StopAsync();
        await _disk.RunAsync(
            $"setfattr -n trusted.volume -v 0x02{new string('0', 62)} {Exported}/{VolumeServer.StateDirectory}/state"
        );
        Assert.Equal("shared-volume.unknown-state", CodeOfStart(Exported));

        await _disk.RunAsync("mkdir disk/memory; mount -t tmpfs tmpfs disk/memory");
        Assert.Equal("shared-volume.unsupported-file-system", CodeOfStart($"{_disk.Path}/memory"));

        await _disk.RunAsync(
            "mkdir disk/plain; mkfs.ext4 -q -O ^has_journal plain.img 8M; mount -o loop plain.img disk/plain"
        );
        Assert.Equal("shared-volume.unsupported-file-system", CodeOfStart($"{_disk.Path}/plain"));

        string CodeOfStart(string directory) =>
            Assert.Throws<HoldfastException>(() => VolumeServer.Start(directory, _options)).Code;
    }
}

using System.Net;
using System.Net.Sockets;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Processes;

namespace Holdfast.Agent.Tests.Databases;

/// <summary>Node a, with a <c>postgres</c> that only tells its version.</summary>
[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class PostgresNodeCheckTests : IDisposable
{
    private const UnixFileMode Open = (UnixFileMode)0b111_101_101;

    private readonly TempDirectory _root = new("hf-pgcheck");
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public PostgresNodeCheckTests()
    {
        File.SetUnixFileMode(_root.Path, Open);
        File.SetUnixFileMode(Directory.CreateDirectory($"{_root.Path}/data").FullName, Open);
        Write("postgres", "#!/bin/sh\necho 'postgres (PostgreSQL) 15.8'");
        foreach (var program in (string[])["initdb", "pg_basebackup", "pg_rewind", "pg_controldata"])
            Write(program);
    }

    public void Dispose()
    {
        _listener.Dispose();
        _root.Dispose();
    }

    [Fact]
    public async Task A_directory_is_accepted_only_if_it_is_empty_or_a_members()
    {
        Assert.Empty(await RefusedKeysAsync());
        Write("data/notes");
        Assert.Equal(["data"], await RefusedKeysAsync());
        Write("data/holdfast_member.json");
        Assert.Empty(await RefusedKeysAsync());
        Assert.Equal(
            ["data"],
            await RefusedKeysAsync("restore: { vault: /srv/vault, password-file: /etc/key, database: db }")
        );
    }

    [Fact]
    public async Task An_adopted_database_must_be_complete_stopped_and_of_the_installed_version()
    {
        Assert.Equal(["adopt-data"], await RefusedKeysAsync("adopt: a"));
        Write("data/PG_VERSION", "15\n");
        Assert.Equal(["adopt-config"], await RefusedKeysAsync("adopt: a"));
        Write("data/postgresql.conf");
        Assert.Empty(await RefusedKeysAsync("adopt: a"));
        Assert.Equal(["data"], await RefusedKeysAsync("adopt: b"));
        Write("data/postmaster.pid");
        Write("data/PG_VERSION", "14\n");
        Assert.Equal(["adopt", "bin"], await RefusedKeysAsync("adopt: a"));
    }

    [Fact]
    public async Task A_port_in_use_is_refused_unless_it_is_the_members_own()
    {
        _listener.Start();
        var port = $"health-port: {((IPEndPoint)_listener.LocalEndpoint).Port}";

        Assert.Equal(["health-port"], await RefusedKeysAsync(port));
        Assert.Empty(await RefusedKeysAsync(port, exists: true));
    }

    [Fact]
    public async Task Old_or_incomplete_programs_are_refused()
    {
        File.Delete($"{_root.Path}/pg_rewind");
        Assert.Equal(["bin"], await RefusedKeysAsync());
        Write("pg_rewind");
        Write("postgres", "#!/bin/sh\necho 'postgres (PostgreSQL) 12.20'");
        Assert.Equal(["bin"], await RefusedKeysAsync());
    }

    [Theory]
    [InlineData("shared_preload_libraries: 'present, $libdir/present.so'", false)]
    [InlineData("shared_preload_libraries: 'present, absent'", true)]
    [InlineData("session_preload_libraries: absent", true)]
    [InlineData("local_preload_libraries: present", true)]
    [InlineData("session_preload_libraries: absent, dynamic_library_path: /opt", false)]
    public async Task A_missing_preload_library_is_refused_unless_it_is_already_declared(
        string parameters,
        bool isRefused
    )
    {
        Write("pg_config", $"#!/bin/sh\necho {_root.Path}");
        Write("present.so");

        Assert.Equal(isRefused ? 1 : 0, (await RefusedKeysAsync($"parameters: {{ {parameters} }}")).Length);
        Assert.Empty(await RefusedKeysAsync($"parameters: {{ {parameters} }}", exists: true));
    }

    [Theory]
    [InlineData("-ALL:HIGH:!aNULL", "")]
    [InlineData("HIHG", "parameters")]
    public async Task A_cipher_list_that_selects_nothing_is_refused(string ciphers, string key) =>
        Assert.Equal(key, string.Concat(await RefusedKeysAsync($"parameters: {{ ssl_ciphers: '{ciphers}' }}")));

    private void Write(string path, string text = "")
    {
        File.WriteAllText($"{_root.Path}/{path}", text);
        File.SetUnixFileMode($"{_root.Path}/{path}", Open);
    }

    private async Task<string[]> RefusedKeysAsync(string properties = "", bool exists = false)
    {
        var role = DatabaseDeclarationTests.Role(
            $"port: 1024, user: {RunAs.DefaultUser}, bin: {_root.Path}, data: {_root.Path}/data, {properties}"
        );
        var check = new PostgresNodeCheck(
            role,
            role.Resources[0],
            new(new("a"), [], LonelyPeers.Instance, exists ? role : null)
        );
        return [.. (await check.RunAsync(default)).Select(problem => problem.Path.Split('.')[^1])];
    }
}

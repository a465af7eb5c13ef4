using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.Databases;

/// <summary>A PostgreSQL server that has only a socket, and ends with its workspace.</summary>
internal sealed class Postgres(Workspace workspace, string data)
{
    private static readonly string Programs =
        Directory.EnumerateDirectories("/usr/lib/postgresql").Order(StringComparer.Ordinal).Last() + "/bin";

    private TestProcess? _server;

    private string[] Connection => ["-h", data, "-U", "postgres", "-d", "postgres"];

    /// <summary>Starts one of PostgreSQL's programs as its account.</summary>
    public TestProcess Run(string program, params string[] arguments) =>
        workspace.Start(
            "setpriv",
            [
                .. "--reuid=postgres --regid=postgres --init-groups env -C /".Split(' '),
                $"{Programs}/{program}",
                .. arguments,
            ]
        );

    public TestProcess Launch(params string[] settings) =>
        Run("postgres", ["-D", data, "-k", data, "-h", "", .. settings.Select(setting => $"--{setting}")]);

    /// <summary>Starts it, and waits until it has left recovery.</summary>
    public async Task StartAsync(params string[] settings)
    {
        _server = Launch(settings);
        await _server.WaitForOutputAsync("ready to accept connections");
    }

    public async Task StopAsync() => (await _server!.StopAsync()).Succeeded();

    /// <summary>Kills all its processes, so that it writes nothing more.</summary>
    public async Task KillAsync()
    {
        _server!.Dispose();
        await _server.WaitForExitAsync();
    }

    public async Task<string> QueryAsync(params string[] statements)
    {
        string[] commands = [.. statements.SelectMany(statement => new[] { "-c", statement })];
        var psql = Run("psql", ["-XAtq", "-v", "ON_ERROR_STOP=1", .. Connection, .. commands]);
        return (await psql.WaitForExitAsync()).Succeeded().Trim();
    }

    public async Task CheckAsync() =>
        (
            await Run("pg_amcheck", [.. Connection, "--install-missing", "--heapallindexed"]).WaitForExitAsync()
        ).Succeeded();
}

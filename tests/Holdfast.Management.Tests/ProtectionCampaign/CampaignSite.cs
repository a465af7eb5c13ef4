using System.Diagnostics;
using System.Text.Json;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.ProtectionCampaign;

/// <summary>One node with two directories, a PostgreSQL server and the vault <c>office</c>.</summary>
internal sealed class CampaignSite : IAsyncDisposable
{
    private static readonly string PostgresPrograms = Environment.GetEnvironmentVariable("PGBIN")
        ?? Directory.GetDirectories("/usr/lib/postgresql").Max() + "/bin";

    private readonly TempDirectory _directory = new("hfc");
    private TestProcess? _server;
    private int _paths;

    public DevService Service { get; } = new();

    public string Node { get; private set; } = "";

    public string Vault { get; set; } = "";

    public string PasswordFile { get; set; } = "";

    public string PathOf(string name) => _directory[name];

    public string NewPath() => _directory[$"{++_paths}"];

    public async Task StartAsync()
    {
        await Service.InitializeAsync();
        Node = Json("node", "list")[0].GetProperty("name").GetString()!;
        (Vault, PasswordFile) = (NewPath(), NewPasswordFile());
        OnVault("vault", "init");
        Holdfast("vault", "set", "office", $"location={Vault}", $"passwordFile={PasswordFile}", $"node={Node}");

        var data = PathOf(CampaignRecord.Database);
        TestProcess.Run("chown", "postgres:", _directory.Path).Succeeded();
        TestProcess.Run(AsPostgres("initdb", "--no-sync", "--wal-segsize=1", "-D", data)).Succeeded();
        _server = TestProcess.Start(
            AsPostgres("postgres", "-D", data, "-F", "-h", "", "-k", _directory.Path, "-B", "8MB")
        );
        await Wait.UntilAsync(() => Sql("create table version as select 0 as number").ExitCode == 0);
    }

    public string NewPasswordFile()
    {
        var path = NewPath();
        File.WriteAllText(path, $"password {path}");
        return path;
    }

    public void Write(string source, int version)
    {
        if (source == CampaignRecord.Database)
            Sql($"update version set number = {version}").Succeeded();
        else
            File.WriteAllText(Path.Join(_directory.CreateSubdirectory(source).FullName, "version"), $"{version}");
    }

    public HashSet<string> SnapshotFiles() =>
        [.. new DirectoryInfo(Path.Join(Vault, "snapshots")).GetFiles().Select(file => file.Name)];

    public ProcessResult Try(params string[] arguments) =>
        TestProcess.Run(
            new ProcessStartInfo(Path.Join(DevService.Root(), "dist", "holdfast"), arguments)
            {
                Environment =
                {
                    ["HOLDFAST_RUN"] = Service.State,
                    ["HOLDFAST_STATE"] = Service.State,
                    ["XDG_CACHE_HOME"] = PathOf("cache"),
                },
            }
        );

    public string Holdfast(params string[] arguments) => Try(arguments).Succeeded();

    public string OnVault(params string[] arguments) =>
        Holdfast([.. arguments, "--vault", Vault, "--password-file", PasswordFile]);

    public JsonElement Json(params string[] arguments) => JsonElement.Parse(Holdfast([.. arguments, "--json"]));

    public string Restic(params string[] arguments) =>
        TestProcess
            .Run("restic", ["--no-cache", "-r", Vault, "--password-file", PasswordFile, .. arguments])
            .Succeeded();

    public async ValueTask DisposeAsync()
    {
        await Service.DisposeAsync();
        if (_server is { HasExited: false })
            await _server.StopAsync(); // A server that is killed leaves its shared memory behind.
        _server?.Dispose();
        _directory.Dispose();
    }

    private ProcessResult Sql(string statement) =>
        TestProcess.Run(AsPostgres("psql", "-X", "-h", _directory.Path, "-c", statement));

    private static ProcessStartInfo AsPostgres(string program, params string[] arguments) =>
        new(
            "setpriv",
            [
                "--reuid=postgres",
                "--regid=postgres",
                "--init-groups",
                Path.Join(PostgresPrograms, program),
                .. arguments,
            ]
        )
        {
            WorkingDirectory = "/",
        };
}

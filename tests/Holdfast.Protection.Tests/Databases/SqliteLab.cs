using System.Diagnostics;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Restores;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>A SQLite database that another process keeps open, and its backups.</summary>
internal sealed class SqliteLab(FileBackupLab files) : IAsyncDisposable
{
    public const string AddRows = "insert into t select randomblob(500) from generate_series(1, 100)";

    private int _commands;

    public FileBackupLab Files => files;

    public string Folder { get; } = Directory.CreateDirectory(files.PathOf("app")).FullName;

    public TestProcess Program { get; } =
        TestProcess.Start(
            new ProcessStartInfo("sqlite3", ["-bail", files.PathOf("app/app.db")]) { RedirectStandardInput = true }
        );

    public string Database => $"{Folder}/app.db";

    public BackupRequest Request => FileBackupLab.Request(Folder);

    /// <summary>The table has 100 rows.</summary>
    public static async Task<SqliteLab> CreateAsync(string journalMode)
    {
        var lab = new SqliteLab(await FileBackupLab.CreateAsync());
        await lab.RunAsync(
            $"pragma busy_timeout = 60000; pragma synchronous = off; pragma journal_mode = {journalMode}; "
                + $"create table t (v); create index i on t (v); {AddRows}"
        );
        return lab;
    }

    /// <summary>Returns, for example, "ok 100".</summary>
    public static string Check(string folder)
    {
        var result = TestProcess.Run("sqlite3", $"{folder}/app.db", "pragma integrity_check; select count(*) from t");
        return result.ExitCode == 0 ? result.Output.Trim().Replace('\n', ' ') : result.ToString();
    }

    public static string Names(string folder) =>
        string.Join(' ', Directory.GetFiles(folder).Select(Path.GetFileName).Order(StringComparer.Ordinal));

    public async Task RunAsync(string sql)
    {
        var done = $"done {++_commands}.";
        await Program.Input.WriteLineAsync($"{sql}; select '{done}';");
        await Program.Input.FlushAsync();
        await Program.WaitForOutputAsync(done);
    }

    public Task<BackupResult> BackUpAsync(BackupRequest? request = null) => files.BackUpAsync(request ?? Request);

    public Task<string> RestoreAsync(BackupResult backup) => files.RestoreDirectoryAsync(backup.Tree, Folder);

    public async Task<RestoreRequest> InPlaceAsync(BackupResult backup) =>
        new()
        {
            Tree = await TreeRestore.FindAsync(files.Vault, backup.Tree, Folder, default),
            Target = Folder,
            Sync = false,
        };

    public Task<RestoreResult> RestoreAsync(RestoreRequest request) =>
        new TreeRestore(files.Vault, TimeProvider.System).RunAsync(request, default);

    public ValueTask DisposeAsync()
    {
        Program.Dispose();
        return files.DisposeAsync();
    }
}

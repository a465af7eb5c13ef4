using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Linux.Processes;

namespace Holdfast.Protection.Sources;

/// <summary>
/// Has SQL Server write its backups into a directory before a file backup reads it (ADR 156).
/// <c>Invoke-SqlServerBackup</c> in the fleet's PowerShell script does the same.
/// </summary>
/// <param name="job">The only job that may use the directory.</param>
/// <param name="script">The lines of <c>SqlServerScripts.Backup</c>.</param>
public sealed partial class SqlServerStaging(
    string job,
    string directory,
    string instance,
    string? loginFile,
    IReadOnlyList<string> script,
    Action<string> log
)
{
    private static readonly string[] Keys = ["restore ", "keep ", "staged "];

    private string[] _superseded = [];

    private static string SearchPath =>
        $"{Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin"}:/opt/mssql-tools18/bin:/opt/mssql-tools/bin";

    private string RestoreScript => Path.Join(directory, "restore.sql");

    private string Header => $"-- Holdfast SQL Server backups, format 1, job {job}\n";

    /// <summary>Takes the backups that are due, and writes restore.sql.</summary>
    public async Task StageAsync(CancellationToken token)
    {
        try
        {
            var isFile = new FileInfo(RestoreScript) is { Exists: true, LinkTarget: null, Length: > 0 }; // No FIFO.
            var previous = isFile ? await File.ReadAllTextAsync(RestoreScript, token) : Header;
            if (!previous.StartsWith(Header, StringComparison.Ordinal))
                throw Failure($"{RestoreScript} belongs to another job.", "If that job is gone, delete the file.");

            // Claims the directory, and fails before the log is truncated if it is not writable.
            WriteRestoreScript(previous);
            var verified = ListFiles().Where(name => previous.Contains(name, StringComparison.Ordinal));
            var output = await RunSqlcmdAsync(verified, token);
            var (present, needed) = (ListFiles(), Values(output, "keep "));
            if (needed.Except(present).FirstOrDefault() is { } missing)
                throw Failure($"{missing} is not in {directory}.", "The server must run on this machine.");
            WriteRestoreScript($"{Header}{string.Join('\n', Values(output, "restore "))}\n");
            _superseded = [.. present.Except(needed)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Failure(error.Message, "Check the staging directory, the login file and the job's user.");
        }
    }

    /// <summary>Call it only after a complete snapshot: until then, a log backup is the only copy of its log.</summary>
    public void DeleteSuperseded()
    {
        foreach (var name in _superseded)
        {
            try
            {
                File.Delete(Path.Join(directory, name));
                log($"Deleted the superseded {name}, which this snapshot has.");
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                log($"warning: the superseded {name} could not be deleted: {error.Message}");
            }
        }
    }

    private async Task<string[]> RunSqlcmdAsync(IEnumerable<string> verified, CancellationToken token)
    {
        Dictionary<string, string?> environment = new() { ["PATH"] = SearchPath };
        if (loginFile is not null)
        {
            if (await File.ReadAllLinesAsync(loginFile, token) is not [var login, var password, ..])
                throw Failure($"{loginFile} is incomplete.", "Write the login and its password on two lines.");
            (environment["SQLCMDUSER"], environment["SQLCMDPASSWORD"]) = (login, password);
        }

        var input = Path.GetTempFileName();
        try
        {
            await File.WriteAllLinesAsync(
                input,
                ["DECLARE @files nvarchar(max) = N'", .. verified, "';", .. script],
                token
            );
            string[] command = ["sqlcmd", "-b", "-x", "-C", "-w", "4000", "-d", "master", "-S", instance, "-i", input];
            var spec = new ProcessSpec("/usr/bin/env", command) { Environment = environment };
            var (exit, output, error) = await ProcessRunner.RunAsync(spec, new(), token);
            var lines = $"{output}\n{error}".Split(
                '\n',
                StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries
            );
            var messages = lines
                .Where(line => !Keys.Any(key => line.StartsWith(key, StringComparison.Ordinal)))
                .ToList();
            messages.ForEach(log);
            return exit == 0 && lines.Contains("staged yes")
                ? lines
                : throw Failure(
                    $"sqlcmd did not finish (exit code {exit}): {string.Join(" / ", messages.TakeLast(6))}",
                    "The job's log has all of its messages."
                );
        }
        finally
        {
            File.Delete(input);
        }
    }

    // The server's account can write to the directory, so an existing name is never opened: it could be a symlink.
    private void WriteRestoreScript(string text)
    {
        var temporary = $"{RestoreScript}.new";
        File.Delete(temporary);
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        using (var file = new FileStream(temporary, options))
        {
            file.Write(Encoding.UTF8.GetBytes(text));
            file.Flush(flushToDisk: true);
        }

        File.Move(temporary, RestoreScript, overwrite: true);
    }

    private string[] ListFiles() =>
        [
            .. from file in new DirectoryInfo(directory).GetFiles()
            where BackupName().IsMatch(file.Name)
            select file.Name,
        ];

    private static IEnumerable<string> Values(string[] lines, string key) =>
        lines.Where(line => line.StartsWith(key, StringComparison.Ordinal)).Select(line => line[key.Length..]);

    private static HoldfastException Failure(string cause, string hint) =>
        new(ErrorKind.Conflict, "backup.command-failed", $"The SQL Server backup failed: {cause}", hint);

    [GeneratedRegex(@"^holdfast-[0-9T-]+Z-[0-9A-F]{8}\.(bak|dif|trn)\z")]
    private static partial Regex BackupName();
}

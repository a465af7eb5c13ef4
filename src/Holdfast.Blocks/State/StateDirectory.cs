using System.Text.Json;
using Holdfast.Linux.Files;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.State;

/// <summary>
/// The state directory of a recovery, locked by this process. It holds <c>recovery.json</c>, and overlays and maps
/// in <c>recovery-data</c>. Other files in it are never touched.
/// </summary>
public sealed class StateDirectory : IDisposable
{
    private const string RecordName = "recovery.json";
    internal const string DataName = "recovery-data";
    private const UnixFileMode OwnerFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode OwnerDirectory = OwnerFile | UnixFileMode.UserExecute;

    private readonly SafeFileHandle _handle;
    private bool _wasCreated;

    private StateDirectory(string path, SafeFileHandle handle, bool wasCreated) =>
        (Path, _handle, _wasCreated) = (path, handle, wasCreated);

    public string Path { get; }

    /// <summary>Gets the directory for overlays, maps and reservations. It exists once there is a record.</summary>
    public string DataPath => System.IO.Path.Join(Path, DataName);

    /// <summary>Gets what the directory belongs to; null until <see cref="Initialize"/>.</summary>
    public RecoveryRecord? Record { get; private set; }

    private string RecordPath => System.IO.Path.Join(Path, RecordName);

    public static bool Exists(string path) => File.Exists(System.IO.Path.Join(path, RecordName));

    /// <summary>Creates the directory if necessary, locks it and reads its record.</summary>
    /// <exception cref="HoldfastException"><c>recovery.running</c> or <c>recovery.state-*</c>.</exception>
    public static StateDirectory Open(string path)
    {
        path = System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(path));
        StateDirectory? state = null;
        try
        {
            var isNew = !Directory.Exists(path);
            Directory.CreateDirectory(path, OwnerDirectory);
            state = new(path, Lock(path), isNew);
            state.Load();
            return state;
        }
        catch (Exception error)
        {
            state?.Dispose();
            if (error is IOException or UnauthorizedAccessException)
                throw Unusable(path, error);
            throw;
        }
    }

    public void Initialize(RecoveryRecord record)
    {
        try
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(record, RecoveryRecordJson.Default.RecoveryRecord);
            DurableFile.Write(RecordPath, json, OwnerFile);
            Record = record;
            Directory.CreateDirectory(DataPath, OwnerDirectory);
            DurableFolder.Sync(Path);
            DurableFolder.Sync(System.IO.Path.GetDirectoryName(Path) ?? Path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Unusable(Path, error);
        }
    }

    /// <summary>Deletes the overlays and maps, then the record, so that an interrupted deletion can be repeated.</summary>
    public void Delete()
    {
        if (Record is not null)
        {
            if (Directory.Exists(DataPath))
                Directory.Delete(DataPath, recursive: true);
            File.Delete(RecordPath);
            Record = null;
        }

        if (_wasCreated && !Directory.EnumerateFileSystemEntries(Path).Any())
        {
            Directory.Delete(Path);
            _wasCreated = false;
        }
    }

    public void Dispose() => _handle.Dispose();

    internal static SafeFileHandle Lock(string path) =>
        AdvisoryLock.TryAcquireDirectory(path)
        ?? throw new HoldfastException(
            ErrorKind.Conflict,
            "recovery.running",
            $"The state directory {path} is in use by a running recovery.",
            "Stop it first. 'holdfast recovery list' shows its name."
        );

    private void Load()
    {
        if (!File.Exists(RecordPath))
        {
            if (Directory.Exists(DataPath))
                throw Damaged("is missing");
            return;
        }

        try
        {
            var json = File.ReadAllBytes(RecordPath);
            var version = JsonSerializer.Deserialize(json, RecoveryRecordJson.Default.RecordVersion)?.Version;
            if (version > RecoveryRecord.NewestVersion)
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "recovery.state-too-new",
                    $"{RecordPath} has format version {version}; this release supports {RecoveryRecord.NewestVersion}.",
                    "Use a newer release of Holdfast."
                );
            }

            Record = JsonSerializer.Deserialize(json, RecoveryRecordJson.Default.RecoveryRecord);
            if (Record is not { Id.Length: > 0 } || !Record.Id.All(char.IsAsciiHexDigit))
                throw Damaged("has no valid ID");
        }
        catch (JsonException)
        {
            throw Damaged("is malformed");
        }

        Directory.CreateDirectory(DataPath, OwnerDirectory);
    }

    private HoldfastException Damaged(string what) =>
        new(
            ErrorKind.Conflict,
            "recovery.state-damaged",
            $"{RecordPath} {what}, so the snapshot that {DataPath} belongs to is unknown.",
            "Restore the file, or choose another state directory. Nothing was changed."
        );

    private static HoldfastException Unusable(string path, Exception error) =>
        new(
            ErrorKind.Invalid,
            "recovery.state-unusable",
            $"The state directory {path} cannot be used: {error.Message.TrimEnd('.')}.",
            "Choose a writable directory on a disk with free space.",
            error
        );
}

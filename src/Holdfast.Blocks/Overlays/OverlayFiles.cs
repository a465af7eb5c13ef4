using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;

namespace Holdfast.Blocks.Overlays;

/// <summary>The content of a disk's JSON files.</summary>
/// <param name="Image">The identity of the disk under the overlay.</param>
/// <param name="Target">The path of a mirror's target.</param>
/// <param name="TargetIdentity">What tells the target from another with the same path.</param>
internal sealed record DiskRecord(int Version, string Image, string? Target = null, string? TargetIdentity = null)
{
    public const int NewestVersion = 1;

    /// <summary>Gets the container format of the image; null if it is raw.</summary>
    public string? Format { get; init; }

    /// <summary>Gets the sector size; null for 512 bytes.</summary>
    public int? SectorSize { get; init; }

    /// <summary>Gets the newest backup, in the file that records it.</summary>
    public OverlaySnapshot? Backup { get; init; }
}

/// <summary>A snapshot that was saved of a disk in use.</summary>
public sealed record OverlaySnapshot(string Id, DateTimeOffset Time);

/// <summary>The files of one disk in a state directory. The README describes their states.</summary>
public sealed record OverlayFiles(string Directory, int Disk)
{
    private const string Prefix = "disk-";

    internal string Overlay => Named("qcow2");

    /// <summary>Gets the record that the overlay was created, so that a missing one is not replaced.</summary>
    internal string Created => Named("json");

    /// <summary>Gets the disk built from a backup of files, which takes the place of an image in the vault.</summary>
    internal string Base => Named("base.raw");

    /// <summary>Gets whether that disk was built or adopted already.</summary>
    public bool HasBase => File.Exists(Base);

    internal string Mirroring => Named("mirror.json");

    /// <summary>Gets the name to which <see cref="Mirroring"/> is renamed when the disk moves to the target.</summary>
    internal string Moved => Named("moved.json");

    /// <summary>Gets the marker that nothing was written since the disk moved.</summary>
    internal string Unchanged => Named("unchanged");

    /// <summary>Gets the marker that a request has failed on the target since the disk moved.</summary>
    internal string TargetFailed => Named("target-failed");

    internal string BackupScratch => Named("backup.qcow2");

    internal string LastBackup => Named("backup.json");

    /// <summary>Returns the disks that write to an overlay, and the newest backup of each.</summary>
    public static IEnumerable<(int Disk, OverlaySnapshot? Backup)> ListBackupsIn(string directory) =>
        from disk in Enumerable.Range(0, Scsi.ScsiTarget.MaxLuns)
        let files = new OverlayFiles(directory, disk)
        where File.Exists(files.Overlay) && !File.Exists(files.Moved)
        select (disk, files.ReadLastBackup());

    /// <summary>Whether a disk of the recovery in a state directory has finished a mirror, running or not.</summary>
    public static bool HasMoved(string stateDirectory, int disk) =>
        File.Exists(new OverlayFiles(Path.Join(stateDirectory, State.StateDirectory.DataName), disk).Moved);

    /// <summary>The size of a disk that was built from a machine backup; 0 if there is none.</summary>
    public static long BaseLength(string stateDirectory, int disk) =>
        new FileInfo(new OverlayFiles(Path.Join(stateDirectory, State.StateDirectory.DataName), disk).Base)
            is { Exists: true } file
            ? file.Length
            : 0;

    /// <summary>Moves a disk that was built elsewhere into the place of the base, unless there is one.</summary>
    /// <exception cref="HoldfastException"><c>overlay.base-unusable</c>.</exception>
    public void AdoptBase(string prepared)
    {
        // An overlay belongs to the base that it was created on.
        if (File.Exists(Base) || File.Exists(Created) || File.Exists(Overlay))
            return;
        try
        {
            // Across file systems a move is a copy, which must not be used until it is complete.
            if (File.Exists(prepared) || !File.Exists(Base + ".new"))
                File.Move(prepared, Base + ".new", overwrite: true);
            using (var moved = File.OpenHandle(Base + ".new", FileMode.Open, FileAccess.Write))
                RandomAccess.FlushToDisk(moved);
            File.Move(Base + ".new", Base);
            DurableFolder.Sync(Directory);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "overlay.base-unusable",
                $"The disk {prepared} cannot be moved to {Directory}: {error.Message}",
                "Correct the path, or omit it to build the disk from the backup.",
                error
            );
        }
    }

    /// <summary>Makes a file on the same file system the base, unless there is one. It keeps its name too.</summary>
    /// <exception cref="HoldfastException"><c>overlay.damaged</c>.</exception>
    public void LinkBase(string prepared)
    {
        if (File.Exists(Base))
            return;
        if (File.Exists(Created) || LibC.link(prepared, Base) != 0)
            throw Damaged(Base, "it is missing");
        DurableFolder.Sync(Directory);
    }

    /// <summary>Returns the bytes that deleting a stopped recovery's overlays would lose; null if unknown.</summary>
    public static long? ChangedBytesIn(string directory)
    {
        try
        {
            return System
                .IO.Directory.GetFiles(directory, $"{Prefix}*.qcow2")
                .Where(path => !path.EndsWith(".backup.qcow2", StringComparison.Ordinal))
                .Where(path => !File.Exists(Path.ChangeExtension(path, "moved.json")))
                .Sum(path => ChangeBitmap.ReadQcow2(path).ChangedBytes);
        }
        catch (DirectoryNotFoundException)
        {
            return 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Returns whether a disk of a stopped recovery has a mirror that was not finished.</summary>
    public static bool HasMirrorIn(string directory) =>
        System.IO.Directory.Exists(directory)
        && System.IO.Directory.EnumerateFiles(directory, $"{Prefix}*.mirror.json", new EnumerationOptions()).Any();

    /// <summary>Returns null only if the file does not exist.</summary>
    internal static DiskRecord? Read(string path)
    {
        try
        {
            var record = JsonSerializer.Deserialize(File.ReadAllBytes(path), DiskRecordJson.Default.DiskRecord);
            return (record ?? throw new JsonException()).Version <= DiskRecord.NewestVersion
                ? record
                : throw new HoldfastException(
                    ErrorKind.Conflict,
                    "recovery.state-too-new",
                    $"{path} has format version {record.Version}; this release supports {DiskRecord.NewestVersion}.",
                    "Use a newer release of Holdfast."
                );
        }
        catch (FileNotFoundException)
        {
            return null;
        }
        catch (JsonException)
        {
            throw Damaged(path, "it is malformed");
        }
    }

    // It only informs, so it must not keep a disk from starting.
    internal OverlaySnapshot? ReadLastBackup()
    {
        try
        {
            return Read(LastBackup)?.Backup;
        }
        catch (Exception error) when (error is HoldfastException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    internal void Remove(string path)
    {
        File.Delete(path);
        DurableFolder.Sync(Directory);
    }

    internal static void Write(string path, DiskRecord record) =>
        DurableFile.Write(
            path,
            JsonSerializer.SerializeToUtf8Bytes(record, DiskRecordJson.Default.DiskRecord),
            UnixFileMode.UserRead | UnixFileMode.UserWrite
        );

    internal static HoldfastException Damaged(string path, string cause) =>
        new(
            ErrorKind.Conflict,
            "overlay.damaged",
            $"{path} cannot be used: {cause}.",
            "Restore the file, or start from the snapshot with another state directory. Nothing was changed."
        );

    private string Named(string extension) =>
        Path.Join(Directory, string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Disk}.{extension}"));
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    WriteIndented = true
)]
[JsonSerializable(typeof(DiskRecord))]
internal sealed partial class DiskRecordJson : JsonSerializerContext;

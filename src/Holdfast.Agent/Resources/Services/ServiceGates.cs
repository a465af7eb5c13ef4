using System.Text;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Services;

/// <summary>The drop-ins that let a unit start only while its grant exists (ADR 29 and 152).</summary>
internal static class ServiceGates
{
    public const string FileName = "zz-holdfast.conf";

    private const string Persistent = "/etc/systemd/system";
    private const UnixFileMode WorldReadable = (UnixFileMode)0b110_100_100;

    private static readonly string[] Directories = [Persistent, "/run/systemd/system"];

    /// <summary>Grants are in memory, so that no boot finds one.</summary>
    public static string GrantOf(string unit) => $"/run/holdfast-granted/{unit}";

    public static bool IsGranted(string unit) => File.Exists(GrantOf(unit));

    /// <summary>The drop-in. It turns <c>Restart=</c> off, because the role's own limits count the restarts.</summary>
    /// <param name="unit">The unit's real name.</param>
    /// <param name="isOrdered">Whether a shutdown leaves stopping the unit to Holdfast.</param>
    public static string TextOf(string unit, bool isOrdered) =>
        $"""
            # Written by Holdfast: a role runs this service. Deleting the role removes this file.
            [Unit]
            AssertPathExists={GrantOf(unit)}
            {(isOrdered ? "Before=holdfast-roles.service" : "")}
            [Service]
            Restart=no

            """;

    public static string[] ListUnits() =>
        [
            .. Directories
                .Where(Directory.Exists)
                .SelectMany(directory => Directory.EnumerateDirectories(directory, "*.service.d"))
                .Where(directory => File.Exists(Path.Join(directory, FileName)))
                .Select(directory => Path.GetFileNameWithoutExtension(directory))
                .Distinct(),
        ];

    /// <summary>Returns whether the file has changed.</summary>
    public static bool Install(string unit, bool isOrdered)
    {
        var (path, text) = ($"{Persistent}/{unit}.d/{FileName}", TextOf(unit, isOrdered));
        if (File.Exists(path) && File.ReadAllText(path) == text)
            return false;
        Directory.CreateDirectory($"{Persistent}/{unit}.d");
        DurableFile.Write(path, Encoding.UTF8.GetBytes(text), WorldReadable);
        return true;
    }

    public static void Remove(string unit)
    {
        foreach (var directory in Directories.Select(parent => $"{parent}/{unit}.d").Where(Directory.Exists))
        {
            File.Delete(Path.Join(directory, FileName));
            if (!Directory.EnumerateFileSystemEntries(directory).Any())
                Directory.Delete(directory);
        }
    }
}

using System.Text;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Services;

/// <summary>
/// The units that Holdfast disabled when it took a service over, one on each line. The file lies beside the gate, where
/// systemd ignores it and the uninstaller finds it. Its name has the format's version.
/// </summary>
internal static class DisabledUnits
{
    public static string[] Read(string service) =>
        File.Exists(PathOf(service)) ? File.ReadAllLines(PathOf(service)) : [];

    public static void Add(string service, string[] units)
    {
        if (units.Length == 0)
            return;
        var text = string.Concat(Read(service).Union(units).Select(unit => unit + "\n"));
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(service))!);
        DurableFile.Write(PathOf(service), Encoding.UTF8.GetBytes(text), UnixFileMode.UserRead);
    }

    public static void Delete(string service) => File.Delete(PathOf(service));

    private static string PathOf(string service) => $"/etc/systemd/system/{service}.d/holdfast-disabled.v1";
}

using System.Diagnostics;
using System.Text;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Labs;

/// <summary>A copy of the product that reports version 0.4.0: an upgrade target that needs no compilation.</summary>
internal static class RestampedProduct
{
    private static readonly string[] VersionedFiles = ["holdfast.dll", "holdfast-leash.dll", "Holdfast.Agent.dll"];

    /// <summary>Creates the copy and returns its folder.</summary>
    public static string Create()
    {
        var folder = Path.Combine(Repository.Root, "artifacts", "restamped");
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);
        TestProcess.Run("cp", "-RL", "--preserve=mode", $"{Repository.Product}/.", folder).Succeeded();
        foreach (var file in VersionedFiles)
            Restamp(Path.Combine(folder, file));
        return folder;
    }

    // An assembly has its version in an attribute (UTF-8) and in a resource (UTF-16). The length must not change.
    private static void Restamp(string path)
    {
        var version = FileVersionInfo.GetVersionInfo(path).ProductVersion!;
        var next = version.Replace("0.3.0", "0.4.0", StringComparison.Ordinal);
        var image = File.ReadAllBytes(path);
        foreach (var encoding in (Encoding[])[Encoding.UTF8, Encoding.Unicode])
        {
            var rest = image.AsSpan();
            while (rest.IndexOf(encoding.GetBytes(version)) is var at and >= 0)
                rest = rest[(at + encoding.GetBytes(next, rest[at..]))..];
        }

        File.WriteAllBytes(path, image);
    }
}

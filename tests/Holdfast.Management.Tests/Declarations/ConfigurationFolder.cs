using System.Text.Json;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Declarations;

/// <summary>An administrator's files, with a password and some data to back up.</summary>
internal sealed class ConfigurationFolder : IDisposable
{
    private readonly TempDirectory _directory = new("hfm-config");

    public ConfigurationFolder()
    {
        Write("password", ConfigurationSamples.Password + "\n");
        Write("data/report.txt", "one");
    }

    public string Path => _directory.Path;

    public static async Task<JsonElement> JsonAsync(DevService dev, params string[] arguments) =>
        JsonDocument.Parse((await dev.TryAsync([.. arguments, "--json"])).Succeeded()).RootElement;

    public static async Task<string> ExportAsync(DevService dev) =>
        (await dev.TryAsync(["config", "export"])).Succeeded();

    public static async Task<string> NodeOfAsync(DevService dev) =>
        (await dev.Admin.GetAsync("nodes"))[0].GetProperty("name").GetString()!;

    /// <returns>The path of the file.</returns>
    public string Write(string name, params string[] documents)
    {
        var path = System.IO.Path.Join(Path, name);
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);
        File.WriteAllText(path, ConfigurationSamples.Join(documents));
        return path;
    }

    public void Dispose() => _directory.Dispose();
}

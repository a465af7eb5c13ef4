using System.Security.Cryptography;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>What the tests of recoveries share, through the API and in the browser.</summary>
internal static class RecoverySteps
{
    /// <summary>Backs up a disk that boots and halts, with an ext4 file system that holds <c>/note.txt</c>.</summary>
    public static async Task<string> BackUpImageAsync(this KnownVault vault)
    {
        var files = Directory.CreateDirectory(Path.Join(vault.Folder, "files")).FullName;
        var image = Path.Join(vault.Folder, "disk.img");
        await File.WriteAllTextAsync(Path.Join(files, "note.txt"), "inside");
        // More than is read ahead, so that a damaged vault is noticed.
        await File.WriteAllBytesAsync(Path.Join(files, "filler"), RandomNumberGenerator.GetBytes(24 << 20));
        await RunAsync("/usr/sbin/mkfs.ext4", "-q", "-d", files, image, "64M");
        using (var disk = File.OpenHandle(image, access: FileAccess.Write))
        {
            RandomAccess.Write(disk, [0xFA, 0xF4, 0xEB, 0xFD], 0); // cli; hlt; jmp
            RandomAccess.Write(disk, [0x55, 0xAA], 510);
        }

        await vault.RunAsync("backup", "--image", image);
        return (await vault.ListAsync())[0].GetProperty("id").GetString()!;
    }

    /// <summary>Waits for an image's helper VM. Emulated on a busy machine, its start outlasts a request.</summary>
    public static async Task StartHelperAsync(this DevService dev, KnownVault vault, string snapshot)
    {
        using var api = await dev.WithTokenAsync("admin");
        api.Http.Timeout = TimeSpan.FromMinutes(5);
        var url = $"api/v1/snapshots/{snapshot}/files?vault={vault.Name}&inside=true";
        for (var attempt = 0; attempt < 4; attempt++)
        {
            using var response = await api.Http.GetAsync(url);
            if (JsonElement.Parse(await response.Content.ReadAsStringAsync()).Text("code") != "look.timeout")
                return;
        }
    }

    public static async Task RunAsync(string program, params string[] arguments) =>
        (await TestProcess.RunAsync(program, arguments)).Succeeded();

    /// <summary>Repeats a GET request until its response meets a condition.</summary>
    public static Task<JsonElement> WaitForAsync(this ApiClient api, string path, Func<JsonElement, bool> condition) =>
        Wait.ForValueAsync(() => api.GetAsync(path), condition, path);

    public static Task<JsonElement> WaitForStateAsync(this ApiClient api, string recovery, string state) =>
        api.WaitForAsync($"recoveries/{recovery}", answer =>
        {
            Assert.False(answer.Text("state") == "failed", answer.ToString());
            return answer.Text("state") == state;
        });

    public static string? Text(this JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value.GetString() : null;
}

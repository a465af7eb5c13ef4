using System.Globalization;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Bench.Vault;

/// <summary>Fills a vault with hourly copies of its first snapshot, for the paths /items/1, /items/2 and so on.</summary>
internal static class SnapshotCloning
{
    public static async Task<int> RunAsync(string folder, string passwordFile, int items, int each)
    {
        using var password = VaultPassword.FromFile(passwordFile);
        await using var backend = new DirectoryBackend(folder);
        await using var vault = await VaultRepository.OpenAsync(backend, password, default);
        var first = (await SnapshotFiles.ListAsync(vault, null, default))[0];
        for (var item = 1; item <= items; item++)
        {
            var name = item.ToString(CultureInfo.InvariantCulture);
            for (var age = 0; age < each; age++)
            {
                var copy = first with
                {
                    Time = first.Time.AddHours(-age),
                    Hostname = $"job-{name}",
                    Paths = [$"/items/{name}"],
                };
                await SnapshotFiles.SaveAsync(vault, copy, default);
            }
        }

        return 0;
    }
}

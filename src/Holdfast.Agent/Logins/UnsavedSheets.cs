using System.Text.Json;
using Holdfast.Contracts;
using Holdfast.Contracts.Vaults;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Logins;

/// <summary>Finds the vaults whose password may exist only in the cluster store.</summary>
internal static class UnsavedSheets
{
    public const string Key = RegistryKeys.Management + StoredVaults.Document;

    /// <param name="document">The record at <see cref="Key"/>; empty if there is none.</param>
    public static IEnumerable<StoredVault> In(ReadOnlyMemory<byte> document) =>
        Read(document).Where(vault => vault.SheetUnsaved);

    /// <summary>Refuses a configuration restore that would remove such a password.</summary>
    /// <exception cref="HoldfastException">Code <c>restore.sheet-unsaved</c>.</exception>
    public static void RequireKept(ReadOnlyMemory<byte> present, ReadOnlyMemory<byte> restored)
    {
        var kept = Read(restored).Select(vault => vault.PasswordFile).ToHashSet();
        if (In(present).FirstOrDefault(vault => !kept.Contains(vault.PasswordFile)) is not { } lost)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "restore.sheet-unsaved",
            $"The restore would remove the password of vault {lost.Name}, whose recovery sheet has not been saved. Nothing was changed.",
            StoredVaults.Hint(lost.Name)
        );
    }

    private static IReadOnlyList<StoredVault> Read(ReadOnlyMemory<byte> document)
    {
        try
        {
            return JsonSerializer.Deserialize(document.Span, RestJson.Default.StoredVaults)?.Vaults ?? [];
        }
        catch (JsonException)
        {
            return []; // Missing or damaged. A restore is how a damaged record is repaired.
        }
    }
}

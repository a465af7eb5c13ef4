using Holdfast.Vault.Crypto;

namespace Holdfast.Workers.Vaults;

/// <summary>Whether commands and workers keep what scrypt made of a password for the next one.</summary>
internal static class KeyCaching
{
    /// <summary>The variable that says so to commands; a job has a property for it.</summary>
    public const string Variable = "HOLDFAST_KEY_CACHE";

    /// <summary>The cache; null when anything but <c>on</c> is said.</summary>
    public static KeyCache? Of(string? said) => said is null or "" or "on" ? new(new KernelKeyring()) : null;
}

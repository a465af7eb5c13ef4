namespace Holdfast.Vault.Backends;

/// <summary>An outage that may concern only one file. <see cref="DamageProbingBackend"/> finds out.</summary>
internal sealed class FileFaultException(HoldfastException outage, string reason)
    : HoldfastException(outage.Kind, outage.Code, outage.Message, outage.Hint, outage.InnerException)
{
    public HoldfastException Outage => outage;

    public string Reason => reason;
}

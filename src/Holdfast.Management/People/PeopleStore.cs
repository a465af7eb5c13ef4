using Holdfast.Management.Api;
using Holdfast.Management.Link;

namespace Holdfast.Management.People;

/// <summary>Reads and writes document <c>people</c>.</summary>
internal sealed class PeopleStore(Documents documents)
{
    public PeopleRecord Current => Known(documents.Find(PeopleRecord.Document, ManagementJson.Default.PeopleRecord));

    /// <param name="change">Runs again if another change came first.</param>
    /// <param name="what">For the audit log; null for no entry.</param>
    public Task ChangeAsync(
        Func<PeopleRecord, PeopleRecord> change,
        string? what,
        Person by,
        CancellationToken cancellationToken
    ) =>
        documents.ChangeAsync(
            PeopleRecord.Document,
            ManagementJson.Default.PeopleRecord,
            people => change(Known(people)),
            what is null ? null : by.Did(what),
            cancellationToken
        );

    /// <summary>Refuses a newer version, which may hold a requirement that this build would ignore.</summary>
    internal static PeopleRecord Known(PeopleRecord? people) =>
        people is not { SignIn.Version: > SignInRecord.CurrentVersion }
            ? people ?? new()
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "person.newer-version",
                $"The sign-in settings have version {people.SignIn.Version}, which this build cannot read.",
                "Upgrade the node that runs the management service."
            );
}

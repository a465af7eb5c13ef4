using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Users;
using Holdfast.Management.People;
using Holdfast.Management.People.Sso;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Management.Api;

/// <summary>The handlers of <see cref="SsoApi"/>.</summary>
internal sealed class SsoOperations(PeopleStore store, SsoSignIn signIn, SsoAdministration administration)
{
    public IEnumerable<Operation> All() =>
        [
            SsoApi.GetOptions.HandledBy((_, _) => Task.FromResult(Options())),
            SsoApi.Start.StreamedBy((http, _) => signIn.StartAsync(http)),
            SsoApi.Callback.StreamedBy((http, nobody) => signIn.FinishAsync(http, nobody.Address)),
            SsoApi.Get.HandledBy((_, _) => Task.FromResult(Status(store.Current))),
            SsoApi.Put.HandledBy(
                async (http, by, settings) =>
                    new Done(await administration.ConfigureAsync(settings, by, http.RequestAborted))
            ),
            SsoApi.PutSecret.HandledBy(
                async (http, by, client) =>
                    new Done(await administration.SaveSecretAsync(client, by, http.RequestAborted))
            ),
            SsoApi.Delete.HandledBy((http, by) => administration.RemoveAsync(by, http.RequestAborted)),
            SsoApi.RevokeUser.HandledBy(
                (http, by) => administration.RevokeAsync(Part(http, "id"), by, http.RequestAborted)
            ),
            SsoApi.Link.HandledBy(
                async (http, by, link) =>
                    new Done(await administration.LinkAsync(Part(http, "name"), link.Subject, by, http.RequestAborted))
            ),
            SsoApi.Unlink.HandledBy(
                (http, by) => administration.UnlinkAsync(Part(http, "name"), by, http.RequestAborted)
            ),
        ];

    // An absolute URL, because the flow's cookies must be set on the host that the provider returns to.
    private SignInOptions Options() =>
        new(store.Current.SignIn.Sso is { } sso ? sso.ConsoleUrl + ApiRoutes.Base + SsoApi.Start.Path : null);

    private SsoStatus Status(PeopleRecord people)
    {
        var users =
            from user in people.SignIn.SsoUsers.OrderBy(user => user.Name, StringComparer.Ordinal)
            let level = Identities.LevelOf(people, user.Id)
            select new SsoUserInfo(user.Id, user.Name, user.Subject, level, user.Groups, user.LastSignIn);
        var sso = people.SignIn.Sso;
        var redirectUri = sso is null ? null : SsoRules.RedirectUriOf(sso);
        return new SsoStatus(sso, redirectUri, [.. users], people.SignIn.Links, signIn.LastFailure);
    }
}

using System.Collections.Immutable;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Management.People;

/// <summary>What a change of a local user does to their tokens, and how the audit log describes it. Pure.</summary>
internal static class UserChanges
{
    public static PeopleRecord Save(PeopleRecord people, PersonRecord user)
    {
        var tokens = people.Find(user.Name) switch
        {
            // A token of an earlier user of this name must not pass to the new one.
            null => Change(token => token with { By = $"{user.Name} (deleted)" }),
            { Disabled: false } when user.Disabled => people.Tokens.RemoveAll(token => token.By == user.Name),
            var known when known.Level > user.Level => Change(token => token with { FollowsOwner = true }),
            _ => people.Tokens,
        };
        return people.With(user) with { Tokens = tokens };

        ImmutableArray<TokenRecord> Change(Func<TokenRecord, TokenRecord> change) =>
            [.. people.Tokens.Select(token => token.By == user.Name ? change(token) : token)];
    }

    public static PeopleRecord Delete(PeopleRecord people, string name) =>
        people with
        {
            People = people.People.RemoveAll(person => person.Name == name),
            Tokens = people.Tokens.RemoveAll(token => token.By == name),
            SignIn = people.SignIn.WithFactor(name, null),
        };

    public static string Describe(PersonRecord? before, PersonRecord after)
    {
        var level = Phrases.Word(after.Level);
        string?[] changes =
        [
            before is null ? $"created as {level}"
            : before.Level == after.Level ? $"level stays {level}"
            : $"level {Phrases.Word(before.Level)} to {level}",
            after.Disabled == (before?.Disabled ?? false) ? null
            : after.Disabled ? "disabled"
            : "enabled",
            before is null || before.Password == after.Password ? null : "new password",
        ];
        return $"set user {after.Name} ({string.Join(", ", changes.OfType<string>())})";
    }
}

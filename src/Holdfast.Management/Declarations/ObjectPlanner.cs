using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Secrets;
using Holdfast.Management.Declarations.Shapes;

namespace Holdfast.Management.Declarations;

/// <summary>
/// Resolves the secrets of declared objects, and compares them with the stored ones. Changes nothing.
/// </summary>
/// <param name="given">The values of the references to files and variables, by their key.</param>
internal sealed class ObjectPlanner(
    ObjectDocuments documents,
    IReadOnlyDictionary<string, string> given,
    ConfigurationContext context
)
{
    private HashSet<string> _sealed = [];

    /// <summary>Reports the mistakes to the documents.</summary>
    public async Task<IReadOnlyList<ObjectUpdate>> PlanAsync(ObjectSet stored)
    {
        _sealed = [.. (await context.Api.CallAsync(SecretApi.List)).Secrets.Select(secret => secret.Name)];
        List<ObjectUpdate> updates = [];
        foreach (var declared in documents.Objects)
        {
            var before = stored[declared.Kind].GetValueOrDefault(declared.Name)?.DeepClone().AsObject();
            var update = new ObjectUpdate(declared, before, declared.Value.DeepClone().AsObject());
            await documents.CheckAsync(declared, () => ResolveAsync(update));
            updates.Add(update);
        }

        if (documents.Problems.Count > 0)
            return updates;
        var after = stored.With(updates);
        foreach (var update in updates.Where(one => one.Describe().Action != "unchanged"))
            await documents.CheckAsync(update.Declared, () => update.Kind.CheckAsync(update, after, context));
        return updates;
    }

    private async Task ResolveAsync(ObjectUpdate update)
    {
        var (kind, declared) = (update.Kind, update.Declared);
        if (update.Before is { } before)
        {
            if (declared.Secrets.Count > 0)
                await kind.OpenAsync(update.Name, before, context);
            kind.Complete(before, update.After);
        }

        foreach (var reference in declared.Secrets)
        {
            var field = kind.Shape.Secrets.Single(secret => $"{declared.Path}.{secret.Key}" == reference.Path);
            if (field.In(update.After) is null)
                continue;
            if (await FindAsync(update, field, reference) is not { } value)
                return;
            field.Set(update.After, value);
            if (kind.Validate(update.Name, update.After).ToList() is not [_, ..] problems)
                continue;

            // The messages of some keys quote their value.
            foreach (var problem in problems)
                documents.Report(
                    declared,
                    problem.Field,
                    problem.Message.Replace(value, "(secret)", StringComparison.Ordinal)
                );
            return;
        }
    }

    private async Task<string?> FindAsync(ObjectUpdate update, SecretField field, SecretReference reference)
    {
        if (reference.Source != SecretReference.Sealed)
            return given.GetValueOrDefault(reference.Path) is { Length: > 0 } value
                ? value
                : Refuse($"refers to {reference.Source} {reference.Name}, but 'secrets' has no value for this key.");
        if (!EntityName.IsValid(reference.Name))
            return Refuse(Configuration.DeclarationErrors.InvalidName("secret", reference.Name));

        var open = SecretApi.Open.At(reference.Name);
        var named = _sealed.Contains(reference.Name)
            ? (await context.Agent.CallAsync(open, context.Cancellation, context.By.Caller)).Value
            : null;
        var isOwn = reference.Name == ObjectWriter.SecretNameOf(update.Kind, update.Name, field);
        if (!isOwn || (string?)field.In(update.Before) is not { } own)
            return named ?? RefuseMissing("");
        if (!update.Kind.CanKeep(field, update.Before!, update.After))
            return named ?? RefuseMissing(" The stored value belongs to a different server or account.");

        // Otherwise the secret that set a cluster up would undo every later rotation.
        if (named is not null && named != own)
            context.Warnings.Add(
                $"{reference.Path} keeps its stored value, which differs from secret {reference.Name}. "
                    + "To replace it, refer to a secret of another name."
            );
        return own;

        string? RefuseMissing(string why) =>
            Refuse(
                $"there is no secret '{reference.Name}'.{why} Create it with 'holdfast secret set {reference.Name}'."
            );

        string? Refuse(string message)
        {
            documents.Report(reference.Path, message);
            return null;
        }
    }
}

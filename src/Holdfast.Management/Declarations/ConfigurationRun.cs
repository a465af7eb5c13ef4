using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Syncs;
using Holdfast.Management.Declarations.Kinds;

namespace Holdfast.Management.Declarations;

/// <summary>
/// Executes a plan, one kind after the other. It stops after a kind with a change that waits for approval, because
/// later kinds may depend on that change.
/// </summary>
internal sealed class ConfigurationRun(ConfigurationFiles files, ConfigurationContext context)
{
    private readonly List<string> _done = [];

    /// <summary>Gets what was changed so far, in a sentence.</summary>
    public string Progress =>
        _done.Count == 0 ? "No earlier change was made." : $"Changes made before that: {string.Join(", ", _done)}.";

    /// <returns>The plan with what was done to the cluster.</returns>
    public async Task<ConfigurationPlan> ExecuteAsync(ConfigurationPlan plan)
    {
        await SaveAsync(plan, precedesPolicies: true);
        if (plan.Cluster.Changed && context.Api.Waiting.Count == 0)
        {
            await StepAsync("apply roles, jobs and policies", async () =>
            {
                var done = await files.LocateAsync(() => context.Api.CallAsync(PolicyApi.Apply, plan.Others));
                plan = plan with { Cluster = done };
            });
        }

        await SaveAsync(plan, precedesPolicies: false);
        string? kind = null;
        foreach (var removal in plan.Removals ?? [])
        {
            if (removal.Kind != kind && context.Api.Waiting.Count > 0)
                break;
            kind = removal.Kind;
            await StepAsync($"delete {removal.Id}", () => DeleteAsync(removal));
        }

        return plan;
    }

    private async Task SaveAsync(ConfigurationPlan plan, bool precedesPolicies)
    {
        foreach (var kind in ObjectKind.All.Where(one => one.PrecedesPolicies == precedesPolicies))
        {
            if (context.Api.Waiting.Count > 0)
                return;
            var changed = plan.Updates.Where(one => one.Kind == kind && one.Describe().Action != "unchanged");
            foreach (var update in changed.OrderByDescending(kind.GoesFirst))
                await StepAsync($"save {update}", () => kind.SaveAsync(update, context));
        }
    }

    private Task DeleteAsync(Removal removal) =>
        removal.Kind switch
        {
            Removal.Policy => context.Api.CallAsync(PolicyApi.Delete.At(removal.Name)),
            Removal.Sync => context.Api.CallAsync(SyncApi.Delete.At(removal.Name)),
            Removal.Job or Removal.Role => context.Api.CallAsync(RoleApi.Delete.At(removal.Name)),
            Removal.Calendar => context.Api.CallAsync(JobApi.DeleteCalendar.At(removal.Name)),
            _ => ObjectKind.All.Single(kind => kind.Name == removal.Kind).DeleteAsync(removal.Name, context),
        };

    private async Task StepAsync(string step, Func<Task> execute)
    {
        try
        {
            await execute();
            _done.Add(step);
        }
        catch (HoldfastException waiting) when (OperationCaller.IsWaiting(waiting))
        {
            // The caller has recorded it.
        }
        catch (HoldfastException error)
        {
            // The operation's "Nothing was changed" is true only of its own step.
            var message = $"Cannot {step}: {Without(error.Message)} {Progress}";
            var hint = $"{Without(error.Hint ?? "")} Then apply the files again.".TrimStart();
            throw new HoldfastException(error.Kind, error.Code, message, hint, error);
        }

        static string Without(string text) => text.Replace("Nothing was changed.", "", StringComparison.Ordinal).Trim();
    }
}

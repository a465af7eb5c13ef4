using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Declarations.Shapes;
using Holdfast.Management.Reports;

namespace Holdfast.Management.Declarations.Kinds;

/// <summary>A report schedule.</summary>
internal sealed class ReportKind() : ObjectKind("Report", "report")
{
    public override JsonTypeInfo Type => ReportJson.Default.ReportSchedule;

    public static ReportSchedule Parse(JsonObject value) => value.Deserialize(ReportJson.Default.ReportSchedule)!;

    public override async Task<IEnumerable<(string Name, JsonObject Value)>> ListAsync(ConfigurationContext context) =>
        (await context.Api.CallAsync(ReportApi.ListSchedules))
            .OrderBy(report => report.Name, StringComparer.Ordinal)
            .Select(report => (report.Name, ToJson(report.Schedule)));

    public override Task CheckAsync(ObjectUpdate update, ObjectSet after, ConfigurationContext context)
    {
        var channel = Parse(update.After).Channel;
        if (after.Of<ChannelKind>().GetValueOrDefault(channel)?["mail"] is null)
            throw Invalid("channel", $"there is no email channel named '{channel}'.");
        return after[this].Count > ReportStore.MaxSchedules
            ? throw Invalid("", $"a cluster can have at most {ReportStore.MaxSchedules} report schedules.")
            : Task.CompletedTask;
    }

    public override Task SaveAsync(ObjectUpdate update, ConfigurationContext context) =>
        context.SaveAsync(ReportApi.PutSchedule.At(update.Name), Parse(update.After));

    public override Task DeleteAsync(string objectName, ConfigurationContext context) =>
        context.Api.CallAsync(ReportApi.DeleteSchedule.At(objectName));

    protected override ShapeField? Adjust(string jsonPath, ShapeField field) => jsonPath == "revision" ? null : field;

    protected override object Standardize(object value) =>
        ReportCalendar.Parse((ReportSchedule)value).ToSchedule(((ReportSchedule)value).Channel);
}

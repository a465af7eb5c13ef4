using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Reports;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(SummaryReport))]
[JsonSerializable(typeof(ReportSchedule))]
[JsonSerializable(typeof(ReportScheduleStatus[]))]
public sealed partial class ReportJson : JsonSerializerContext;

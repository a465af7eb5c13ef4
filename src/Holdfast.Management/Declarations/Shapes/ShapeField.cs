namespace Holdfast.Management.Declarations.Shapes;

/// <param name="Key">Its name in files.</param>
/// <param name="JsonName">Its name in the API.</param>
internal sealed record ShapeField(string Key, string JsonName, ValueShape Shape, bool IsRequired = false);

using System.Data;
using Dapper;

namespace Holdfast.Management.Repository;

/// <summary>Replaces NUL, which a program's output can contain and PostgreSQL rejects, with U+FFFD.</summary>
internal sealed class TextHandler : SqlMapper.ITypeHandler
{
    public static void Register()
    {
        SqlMapper.RemoveTypeMap(typeof(string));
        SqlMapper.AddTypeHandler(typeof(string), new TextHandler());
    }

    public void SetValue(IDbDataParameter parameter, object value)
    {
        parameter.DbType = DbType.String;
        parameter.Value = value is string text ? text.Replace('\0', '\uFFFD') : DBNull.Value;
    }

    public object Parse(Type destinationType, object value) => value;
}

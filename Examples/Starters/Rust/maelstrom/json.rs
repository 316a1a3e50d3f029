//! JSON values. `body["name"]` is `Null` if the field is missing, and an iterator collects into an array.
use super::{Error, Result, MALFORMED_REQUEST};
use std::{collections::BTreeMap, fmt, ops::Index};

#[derive(Clone, Debug, PartialEq)]
pub enum Json {
    Null,
    Bool(bool),
    Int(i64),
    Float(f64),
    String(String),
    Array(Vec<Json>),
    Object(BTreeMap<String, Json>),
}

/// Builds an object: `object! { "key": "a", "offset": 7 }`.
#[macro_export]
macro_rules! object {
    ($($name:literal: $value:expr),* $(,)?) => {
        $crate::maelstrom::Json::Object(Default::default())$(.with($name, $value))*
    };
}

macro_rules! conversions {
    ($($type:ty => $case:ident),*) => {$(
        impl From<$type> for Json {
            fn from(value: $type) -> Json {
                Json::$case(value.into())
            }
        }
    )*};
}
conversions!(bool => Bool, i64 => Int, f64 => Float, &str => String, String => String);

impl<T: Into<Json>> From<Vec<T>> for Json {
    fn from(items: Vec<T>) -> Json {
        items.into_iter().collect()
    }
}

impl<T: Into<Json>> FromIterator<T> for Json {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Json {
        Json::Array(items.into_iter().map(T::into).collect())
    }
}

impl Index<&str> for Json {
    type Output = Json;
    fn index(&self, name: &str) -> &Json {
        let field = self.object().ok().and_then(|fields| fields.get(name));
        field.unwrap_or(&Json::Null)
    }
}

impl Json {
    pub fn int(&self) -> Result<i64> {
        match self {
            Json::Int(value) => Ok(*value),
            _ => self.expected("an integer"),
        }
    }

    pub fn str(&self) -> Result<&str> {
        match self {
            Json::String(text) => Ok(text),
            _ => self.expected("a string"),
        }
    }

    pub fn array(&self) -> Result<&[Json]> {
        match self {
            Json::Array(items) => Ok(items),
            _ => self.expected("an array"),
        }
    }

    pub fn object(&self) -> Result<&BTreeMap<String, Json>> {
        match self {
            Json::Object(fields) => Ok(fields),
            _ => self.expected("an object"),
        }
    }

    fn expected<T>(&self, kind: &str) -> Result<T> {
        Err(Error(MALFORMED_REQUEST, format!("{self} is not {kind}")))
    }

    /// Sets a field. Panics unless this is an object.
    pub fn with(mut self, name: &str, value: impl Into<Json>) -> Json {
        match &mut self {
            Json::Object(fields) => fields.insert(name.into(), value.into()),
            other => panic!("{other} is not an object"),
        };
        self
    }

    pub fn parse(text: &str) -> Option<Json> {
        let mut parser = Parser(text);
        parser.value().filter(|_| parser.0.trim().is_empty())
    }
}

impl fmt::Display for Json {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Json::Bool(value) => write!(out, "{value}"),
            Json::Int(value) => write!(out, "{value}"),
            Json::Float(value) if value.is_finite() => write!(out, "{value:?}"),
            Json::Null | Json::Float(_) => write!(out, "null"),
            Json::String(text) => write!(out, "{}", quoted(text)),
            Json::Array(items) => {
                let items = Vec::from_iter(items.iter().map(Json::to_string));
                write!(out, "[{}]", items.join(","))
            }
            Json::Object(fields) => {
                let fields = fields
                    .iter()
                    .map(|(name, value)| format!("{}:{value}", quoted(name)));
                write!(out, "{{{}}}", Vec::from_iter(fields).join(","))
            }
        }
    }
}

fn quoted(text: &str) -> String {
    let mut result = String::from('"');
    for c in text.chars() {
        match c {
            '"' | '\\' => result.extend(['\\', c]),
            '\0'..='\x1f' => result += &format!("\\u{:04x}", c as u32),
            _ => result.push(c),
        }
    }
    result + "\""
}

/// Holds the text that has not been read yet.
struct Parser<'a>(&'a str);

impl Parser<'_> {
    fn take(&mut self, token: char) -> Option<()> {
        self.0 = self.0.trim_start().strip_prefix(token)?;
        Some(())
    }

    fn value(&mut self) -> Option<Json> {
        if self.take('[').is_some() {
            return self.list(']', Self::value).map(Json::Array);
        } else if self.take('{').is_some() {
            return Some(Json::Object(
                self.list('}', Self::field)?.into_iter().collect(),
            ));
        } else if self.take('"').is_some() {
            return self.string().map(Json::String);
        }
        let end = self.0.find([',', ']', '}']).unwrap_or(self.0.len());
        let word = self.0[..end].trim();
        self.0 = &self.0[end..];
        match word {
            "null" => Some(Json::Null),
            "true" | "false" => Some(Json::Bool(word == "true")),
            _ => word
                .parse()
                .map(Json::Int)
                .or_else(|_| word.parse().map(Json::Float))
                .ok(),
        }
    }

    fn field(&mut self) -> Option<(String, Json)> {
        self.take('"')?;
        let name = self.string()?;
        self.take(':')?;
        Some((name, self.value()?))
    }

    fn list<T>(&mut self, end: char, item: fn(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        let mut items = Vec::new();
        while self.take(end).is_none() {
            if !items.is_empty() {
                self.take(',')?;
            }
            items.push(item(self)?);
        }
        Some(items)
    }

    /// Reads what follows the opening quote. It collects UTF-16, because two escapes can form one character.
    fn string(&mut self) -> Option<String> {
        let (mut chars, mut units) = (self.0.chars(), Vec::new());
        loop {
            match chars.next()? {
                '"' => break,
                '\\' => units.push(match chars.next()? {
                    'u' => {
                        u16::from_str_radix(&String::from_iter((&mut chars).take(4)), 16).ok()?
                    }
                    c => b"\"\\/\x08\x0c\n\r\t"["\"\\/bfnrt".find(c)?].into(),
                }),
                c => units.extend_from_slice(c.encode_utf16(&mut [0; 2])),
            }
        }
        self.0 = chars.as_str();
        Some(String::from_utf16_lossy(&units))
    }
}

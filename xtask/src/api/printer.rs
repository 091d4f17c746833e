//! Writes signatures in Rust's syntax, without the names of arguments.

use std::cell::RefCell;

use rustdoc_types::{
    AssocItemConstraintKind, Crate, FunctionHeader, FunctionSignature, GenericArg, GenericArgs,
    GenericBound, GenericParamDef, GenericParamDefKind, Generics, ItemEnum, Path,
    PreciseCapturingArg, Term, TraitBoundModifier, Type, WherePredicate,
};

use super::exports::Exports;
use super::rustdoc::Definition;

/// Prints the items of one crate.
#[derive(Clone, Copy)]
pub(super) struct Printer<'a, 'b> {
    pub(super) docs: &'a Crate,
    pub(super) exports: &'b Exports<'a>,
    /// Collects each type and trait that a signature mentions.
    pub(super) mentioned: &'b RefCell<Vec<Definition<'a>>>,
    /// The meaning of `Self`, inside an `impl`.
    pub(super) self_type: Option<&'a Type>,
}

impl Printer<'_, '_> {
    /// The signature of an item that has no members.
    pub(super) fn item(self, item: &ItemEnum) -> String {
        match item {
            ItemEnum::Function(function) => spaced([
                self.function(&function.header, &function.sig),
                self.generics(&function.generics),
            ]),
            ItemEnum::StructField(type_)
            | ItemEnum::Constant { type_, .. }
            | ItemEnum::AssocConst { type_, .. } => self.type_(type_),
            ItemEnum::Static(details) => {
                format!("{}{}", keyword(details.is_mutable, "mut"), self.type_(&details.type_))
            }
            ItemEnum::TypeAlias(alias) => {
                spaced([self.generics(&alias.generics), format!("= {}", self.type_(&alias.type_))])
            }
            ItemEnum::AssocType { generics, bounds, type_ } => {
                let value = type_.as_ref().map(|type_| format!("= {}", self.type_(type_)));
                spaced([self.generics(generics), self.bounds(bounds), value.unwrap_or_default()])
            }
            // Rustdoc keeps only the patterns of the rules.
            ItemEnum::Macro(rules) => spaced(rules.split_whitespace().map(str::to_owned)),
            _ => String::new(),
        }
    }

    fn function(self, header: &FunctionHeader, signature: &FunctionSignature) -> String {
        let inputs = signature.inputs.iter().map(|(name, type_)| {
            format!("{}{}", keyword(name == "self", "self:"), self.type_(type_))
        });
        let qualifiers = [
            keyword(header.is_const, "const"),
            keyword(header.is_async, "async"),
            keyword(header.is_unsafe, "unsafe"),
        ];
        format!("{}fn({}){}", qualifiers.concat(), list(inputs), self.output(&signature.output))
    }

    fn output(self, output: &Option<Type>) -> String {
        output.as_ref().map(|type_| format!(" -> {}", self.type_(type_))).unwrap_or_default()
    }

    /// Prints the generic parameters, and then all bounds as one sorted `where` clause. Moving a
    /// bound in the source therefore changes no signature.
    pub(super) fn generics(self, generics: &Generics) -> String {
        let mut parameters = Vec::new();
        let mut predicates = Vec::new();
        for GenericParamDef { name, kind } in &generics.params {
            match kind {
                // This parameter stands for an `impl Trait`, which is printed with its argument.
                GenericParamDefKind::Type { is_synthetic: true, .. } => {}
                GenericParamDefKind::Type { bounds, default, .. } => {
                    let default = default.as_ref().map(|it| format!("= {}", self.type_(it)));
                    parameters.push(spaced([name.clone(), default.unwrap_or_default()]));
                    predicates
                        .extend(bounds.iter().map(|it| format!("{name}: {}", self.bound(it))));
                }
                GenericParamDefKind::Lifetime { outlives } => {
                    parameters.push(name.clone());
                    predicates.extend(outlives.iter().map(|other| format!("{name}: {other}")));
                }
                GenericParamDefKind::Const { type_, default } => {
                    let default = default.as_ref().map(|it| format!(" = {it}")).unwrap_or_default();
                    parameters.push(format!("const {name}: {}{default}", self.type_(type_)));
                }
            }
        }
        predicates.extend(generics.where_predicates.iter().flat_map(|it| self.predicates(it)));
        predicates.sort();
        spaced([enclosed("<", parameters, ">"), enclosed("where ", predicates, "")])
    }

    fn predicates(self, predicate: &WherePredicate) -> Vec<String> {
        match predicate {
            WherePredicate::BoundPredicate { type_, bounds, generic_params } => {
                let subject = binder(generic_params) + &self.type_(type_);
                bounds.iter().map(|bound| format!("{subject}: {}", self.bound(bound))).collect()
            }
            WherePredicate::LifetimePredicate { lifetime, outlives } => {
                outlives.iter().map(|other| format!("{lifetime}: {other}")).collect()
            }
            WherePredicate::EqPredicate { lhs, rhs } => {
                vec![format!("{} = {}", self.type_(lhs), self.term(rhs))]
            }
        }
    }

    pub(super) fn bounds(self, bounds: &[GenericBound]) -> String {
        sum(bounds.iter().map(|bound| self.bound(bound)))
    }

    fn bound(self, bound: &GenericBound) -> String {
        match bound {
            GenericBound::TraitBound { trait_, generic_params, modifier } => {
                let mark = if *modifier == TraitBoundModifier::Maybe { "?" } else { "" };
                format!("{}{mark}{}", binder(generic_params), self.path(trait_))
            }
            GenericBound::Outlives(lifetime) => lifetime.clone(),
            GenericBound::Use(captured) => {
                let names = captured.iter().map(|argument| match argument {
                    PreciseCapturingArg::Lifetime(name) | PreciseCapturingArg::Param(name) => {
                        name.clone()
                    }
                });
                format!("use<{}>", list(names))
            }
        }
    }

    pub(super) fn type_(self, type_: &Type) -> String {
        match type_ {
            Type::ResolvedPath(path) => self.path(path),
            Type::Generic(name) | Type::Primitive(name) => match self.self_type {
                Some(own) if name == "Self" => self.type_(own),
                _ => name.clone(),
            },
            Type::DynTrait(object) => {
                let traits = object.traits.iter();
                let traits = traits.map(|it| binder(&it.generic_params) + &self.path(&it.trait_));
                format!("(dyn {})", sum(traits.chain(object.lifetime.clone())))
            }
            Type::ImplTrait(bounds) => format!("(impl {})", self.bounds(bounds)),
            Type::FunctionPointer(pointer) => {
                binder(&pointer.generic_params) + &self.function(&pointer.header, &pointer.sig)
            }
            Type::Tuple(types) if types.len() == 1 => format!("({},)", self.type_(&types[0])),
            Type::Tuple(types) => format!("({})", list(types.iter().map(|it| self.type_(it)))),
            Type::Slice(type_) => format!("[{}]", self.type_(type_)),
            Type::Array { type_, len } => format!("[{}; {len}]", self.type_(type_)),
            Type::Pat { type_, .. } => self.type_(type_),
            Type::Infer => "_".to_owned(),
            Type::RawPointer { is_mutable, type_ } => {
                format!("*{} {}", if *is_mutable { "mut" } else { "const" }, self.type_(type_))
            }
            Type::BorrowedRef { lifetime, is_mutable, type_ } => {
                let lifetime = lifetime.as_ref().map(|it| format!("{it} ")).unwrap_or_default();
                format!("&{lifetime}{}{}", keyword(*is_mutable, "mut"), self.type_(type_))
            }
            Type::QualifiedPath { name, args, self_type, trait_ } => {
                let trait_ = trait_.as_ref().map(|path| format!(" as {}", self.path(path)));
                let subject = self.type_(self_type) + &trait_.unwrap_or_default();
                format!("<{subject}>::{name}{}", self.arguments(args))
            }
        }
    }

    pub(super) fn path(self, path: &Path) -> String {
        let definition = Definition::of(self.docs, path.id);
        self.mentioned.borrow_mut().extend(definition);
        let name = definition.map_or(path.path.clone(), |it| self.exports.name(it));
        name + &self.arguments(&path.args)
    }

    fn arguments(self, arguments: &Option<Box<GenericArgs>>) -> String {
        match arguments.as_deref() {
            None => String::new(),
            Some(GenericArgs::ReturnTypeNotation) => "(..)".to_owned(),
            Some(GenericArgs::Parenthesized { inputs, output }) => {
                format!("({}){}", list(inputs.iter().map(|it| self.type_(it))), self.output(output))
            }
            Some(GenericArgs::AngleBracketed { args, constraints }) => {
                let mut all: Vec<String> = args.iter().map(|it| self.argument(it)).collect();
                for constraint in constraints {
                    let name = constraint.name.clone() + &self.arguments(&constraint.args);
                    all.push(match &constraint.binding {
                        AssocItemConstraintKind::Equality(term) => {
                            format!("{name} = {}", self.term(term))
                        }
                        AssocItemConstraintKind::Constraint(bounds) => {
                            format!("{name}: {}", self.bounds(bounds))
                        }
                    });
                }
                enclosed("<", all, ">")
            }
        }
    }

    fn argument(self, argument: &GenericArg) -> String {
        match argument {
            GenericArg::Lifetime(name) => name.clone(),
            GenericArg::Type(type_) => self.type_(type_),
            GenericArg::Const(constant) => constant.expr.clone(),
            GenericArg::Infer => "_".to_owned(),
        }
    }

    fn term(self, term: &Term) -> String {
        match term {
            Term::Type(type_) => self.type_(type_),
            Term::Constant(constant) => constant.expr.clone(),
        }
    }
}

fn binder(parameters: &[GenericParamDef]) -> String {
    enclosed("for<", parameters.iter().map(|it| it.name.clone()).collect(), "> ")
}

pub(super) fn keyword(is_there: bool, word: &str) -> String {
    if is_there { format!("{word} ") } else { String::new() }
}

fn enclosed(before: &str, items: Vec<String>, after: &str) -> String {
    if items.is_empty() { String::new() } else { format!("{before}{}{after}", items.join(", ")) }
}

fn list(items: impl Iterator<Item = String>) -> String {
    items.collect::<Vec<_>>().join(", ")
}

/// Joins the bounds with `+`. They are sorted, because their order has no meaning.
fn sum(bounds: impl Iterator<Item = String>) -> String {
    let mut bounds: Vec<String> = bounds.collect();
    bounds.sort();
    bounds.join(" + ")
}

/// Joins the parts that are not empty.
pub(super) fn spaced(parts: impl IntoIterator<Item = String>) -> String {
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
}
